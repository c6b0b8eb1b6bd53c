#compdef mq
# Completion of mq for zsh. In ~/.zshrc, after compinit: source <(mq completion zsh)
_mq() {
    local -a found
    found=(${(f)"$(${~words[1]} __complete "${(@Q)words[2,CURRENT-1]}" "$PREFIX" 2>/dev/null)"})
    if [[ $found[1] == :files ]]; then
        compset -P '--*='
        _files
    else
        compadd -a found
    fi
}

# Found on fpath, this file is itself the body of the function.
if [[ $funcstack[1] == _mq ]]; then
    _mq "$@"
else
    compdef _mq mq
fi
