# Completion of mq for fish: mq completion fish > ~/.config/fish/completions/mq.fish
function __mq_complete
    set -l words (commandline -opc | string replace -r '^~/' $HOME/)
    set -l begun (commandline -ct | string trim -l -c \'\")
    set -l found ($words[1] __complete $words[2..] "$begun" 2>/dev/null)
    if test "$found[1]" = :files
        set -l option (string match -r -- '^--[^=]+=' "$begun")
        string join \n -- "$option"(__fish_complete_path (string replace -r -- '^--[^=]+=' '' "$begun"))
    else
        string join \n -- $found
    end
end
complete -c mq -f -a '(__mq_complete)'
