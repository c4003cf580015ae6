package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Terminal;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** {@code hone completion}: prints a script with which a shell completes commands and settings. */
public final class CompletionCommand extends Command {
    private static final String BASH = """
            # bash completion of hone: source this file, for example in ~/.bashrc
            _hone() {
                local word=${COMP_WORDS[COMP_CWORD]} keys=
                if [ "$COMP_CWORD" -eq 1 ]; then
                    keys='{commands}'
                elif [[ $word == -* ]]; then
                    case ${COMP_WORDS[1]} in
            {cases}        esac
                elif [ "${COMP_WORDS[1]}" = help ]; then
                    keys='{commands}'
                fi
                COMPREPLY=($(compgen -W "$keys" -- "$word"))
            }
            complete -o default -F _hone hone ./hone
            """;
    private static final String ZSH = """
            #compdef hone
            # zsh completion of hone: save it as _hone in a folder of $fpath, or source it after compinit
            _hone() {
                local keys=
                local -a commands
                commands=({described})
                if (( CURRENT == 2 )) || [[ ${words[2]} == help ]]; then
                    _describe command commands
                elif [[ ${words[CURRENT]} == -* ]]; then
                    case ${words[2]} in
            {cases}        esac
                    compadd -- ${=keys}
                else
                    _files
                fi
            }
            compdef _hone hone
            """;

    @SettingGroup("Completion")
    record Settings(
            @Setting(required = true, doc = "Shell: bash, zsh or fish.")
            Shell shell) {
        enum Shell {
            BASH, ZSH, FISH
        }
    }

    public CompletionCommand() { super("completion", List.of(Settings.class)); }

    @Override public List<String> bare(List<String> words) { return List.of("shell"); }

    @Override public int run(Call call, Terminal terminal) {
        terminal.out().print(switch (call.get(Settings.class).shell()) {
            case BASH -> script(BASH, call.commands());
            case ZSH -> script(ZSH, call.commands());
            case FISH -> fish(call.commands());
        });
        return 0;
    }

    private static String flags(Command command) {
        return command.reader().keys().stream().map(key -> "--" + key).collect(Collectors.joining(" "));
    }

    private static String script(String form, Commands commands) {
        return form.replace("{commands}", names(commands))
                .replace("{described}", commands.all().stream().map(command -> quoted(command.name() + ":"
                        + command.manual().summary().replace(":", "\\:"))).collect(Collectors.joining(" ")))
                .replace("{cases}", commands.all().stream()
                        .map(command -> "            " + command.name() + ") keys='" + flags(command) + "' ;;\n")
                        .collect(Collectors.joining()));
    }

    private static String names(Commands commands) {
        return Stream.concat(commands.all().stream().map(Command::name), Stream.of("help", "version"))
                .collect(Collectors.joining(" "));
    }

    private static String fish(Commands commands) {
        StringBuilder script = new StringBuilder("""
                # fish completion of hone: save it as ~/.config/fish/completions/hone.fish
                """);
        for (Command command : commands.all()) {
            script.append("complete -c hone -n __fish_use_subcommand -f -a ").append(command.name()).append(" -d ")
                    .append(quoted(command.manual().summary())).append('\n');
            command.reader().keys().forEach(key -> script.append("complete -c hone -n '__fish_seen_subcommand_from ")
                    .append(command.name()).append("' -l ").append(key).append('\n'));
        }
        return script.toString();
    }

    /** Single quotes work in all three shells. */
    private static String quoted(String text) { return "'" + text.replace("'", "'\\''") + "'"; }
}
