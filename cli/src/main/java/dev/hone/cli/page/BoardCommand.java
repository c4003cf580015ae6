package dev.hone.cli.page;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.cli.command.RunPlanCommand;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.eval.VersionRatings;
import dev.hone.eval.judge.RatingSummary;
import dev.hone.hub.Hub;
import dev.hone.model.HubConfig;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.pipeline.io.BlindComparison;
import dev.hone.pipeline.io.LoadedModel;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.io.WeightSettings;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.serve.Metrics;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.annotate.RunAnnotations;
import dev.hone.serve.board.Board;
import dev.hone.serve.board.FormCommand;
import dev.hone.serve.board.RecorderFolders;
import dev.hone.serve.board.RunStarter;
import dev.hone.serve.openai.OpenAiRoutes;
import dev.hone.serve.openai.ServedModels;
import dev.hone.serve.pages.PageServer;

/** {@code hone board}: live curves of all runs in a folder, in the browser. */
public final class BoardCommand extends Command {
    private static final String PORT = "8001";
    private static final int QUEUE = 64;

    private final String main;

    @SettingGroup("Board")
    record Settings(
            @Setting(value = "runs", doc = "Folder with runs, also in subfolders. New runs appear automatically.")
            Path runs,
            @Setting(value = ".", doc = "Folder in which the form for new runs finds models and data files. The ratings of recorders"
                    + " below it are shown too.")
            Path files) {}

    /** @param main main class of the program, to start runs */
    public BoardCommand(String main) {
        super("board", List.of(Settings.class, ComputeSettings.class, WeightSettings.class, ServerSettings.class));
        this.main = main;
    }

    @Override public ConfigReader reader() { return super.reader().with(_ -> Map.of("port", PORT)); }

    @Override public List<String> bare(List<String> words) { return List.of("runs"); }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        Path folder = settings.runs();
        Command evaluate = call.commands().require("evaluate");
        FormCommand evaluation = new FormCommand(evaluate.name(), evaluate.manual().summary(), evaluate::reader,
                evaluate.stage().orElseThrow()::require, List.of(), List.of());
        RlhfForm rlhf = new RlhfForm(call.commands());
        FormCommand comparison = new FormCommand("annotate", "let people compare two models blindly",
                BlindComparison::reader, BlindComparison::require, List.of("--write_only=true"), List.of());
        Board board = new Board(folder,
                new RecorderFolders(List.of(settings.files(), folder), each -> VersionRatings.read(List.of(each))),
                each -> RatingSummary.of(each).json(),
                Optional.of(
                        new RunStarter(folder, settings.files(), main, Results::commandLine,
                                List.of(rlhf.command(), evaluation, comparison),
                                words -> words.getFirst().equals(RlhfForm.NAME)
                                        ? rlhf.plan(words)
                                        : RunPlanCommand.notices(words))));
        try (ServedModels models = new ServedModels(model -> open(model, board, call, terminal), WeightFormat.AUTO,
                board::models, Optional.empty());
                RunAnnotations annotations = new RunAnnotations(board, terminal::note);
                PageServer page = PageServer.board(call.get(ServerSettings.class), board, Stream.concat(
                        annotations.routes().stream(), OpenAiRoutes.chat(models, new Metrics()).stream()).toList(),
                        terminal::note)) {
            return page.serve("board of " + folder);
        }
    }

    /** Opens a model for the chat page. A base without a chat template gets the one of its run. */
    private static LocalModel open(Path named, Board board, Call call, Terminal terminal) {
        Path folder = Models.folder(Hub.model(named.toString()));
        HubConfig.requireFolder(folder);
        Function<Path, ModelText> texts = each -> {
            ModelText modelText = ModelText.open(each, "");
            return modelText.template().isPresent()
                    ? modelText
                    : board.trainedTemplate(named).map(file -> ModelText.open(each, file.toString())).orElse(modelText);
        };
        return LocalModel.open(folder, () -> LoadedModel.weights(call.get(ComputeSettings.class).of(folder),
                call.get(WeightSettings.class), terminal::note),
                texts.andThen(text -> LoadedModel.fitting(folder, text, terminal::note)), QUEUE);
    }
}
