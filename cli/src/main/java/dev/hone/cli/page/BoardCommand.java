package dev.hone.cli.page;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Terminal;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.serve.Route;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.board.Board;
import dev.hone.serve.board.RunStarter;
import dev.hone.serve.pages.Pages;

/** {@code hone board}: live curves of all runs in a folder, in the browser. */
public final class BoardCommand extends Command {
    private static final String PORT = "8001";

    private final String main;

    @SettingGroup("Board")
    record Settings(
            @Setting(value = "runs", doc = "Folder with runs, also in subfolders. New runs appear automatically.")
            Path runs) {}

    /** @param main main class of the program, to start runs */
    public BoardCommand(String main) {
        super("board", List.of(Settings.class, ServerSettings.class));
        this.main = main;
    }

    @Override public ConfigReader reader() { return super.reader().with(_ -> Map.of("port", PORT)); }

    @Override public List<String> bare(List<String> words) { return List.of("runs"); }

    @Override public int run(Call call, Terminal terminal) {
        Path folder = call.get(Settings.class).runs();
        Board board = new Board(folder, Optional.of(new RunStarter(folder, main, Commands::typed)));
        List<Route> routes = Stream.concat(Pages.board().stream(), board.routes().stream()).toList();
        return PageServer.serve("board of " + folder, call.get(ServerSettings.class), routes, terminal);
    }
}
