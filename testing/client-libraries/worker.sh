#!/bin/sh
# The command of mq consume --exec in WorkerLeasesIT. WorkerKind.java describes the protocol.
trap 'echo "ended $MQ_OFFSET"' EXIT
trap 'exit 0' TERM
read -r text
if [ "$text" = ignore ]; then trap '' TERM; fi
echo "started $MQ_OFFSET"
case $text in
reject) exit 65 ;;
[0-9]*) sleep "$text" ;;
*) until [ -e proceed ]; do sleep 0.2; done ;;
esac
