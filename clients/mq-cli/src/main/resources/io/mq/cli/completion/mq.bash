# Completion of mq for bash. In ~/.bashrc: source <(mq completion bash)
_mq() {
    local line=${COMP_LINE:0:COMP_POINT} words
    # COMP_WORDS would have addresses and --name=value in pieces.
    read -ra words <<<"$line"
    [[ $line == *[[:space:]] ]] && words+=("")
    words=("${words[@]/#\~\//$HOME/}")
    mapfile -t COMPREPLY < <("${words[0]}" __complete "${words[@]:1}" 2>/dev/null)
    if [[ ${COMPREPLY[0]-} == :files ]]; then
        COMPREPLY=()
        compopt -o default
    elif [[ $COMP_WORDBREAKS == *=* ]]; then
        COMPREPLY=("${COMPREPLY[@]#*=}")
    fi
}
complete -F _mq mq
