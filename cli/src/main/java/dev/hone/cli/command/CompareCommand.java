package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.eval.ModelTable;

/** {@code hone compare}: ranks several models by their evaluations. */
public final class CompareCommand extends Command {
    @SettingGroup("Compare")
    record Settings(
            @Setting(required = true, doc = "Folders of evaluations of the same questions. An evaluation with before"
                    + " has two models.")
            List<Path> runs,
            @Setting(doc = "File for a page with the table and charts; none = only the table is printed.")
            Optional<Path> page) {}

    public CompareCommand() { super("compare", List.of(Settings.class)); }

    @Override public List<String> bare(List<String> words) { return List.of("runs"); }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        ModelTable table = ModelTable.read(settings.runs());
        for (Map<String, String> row : table.rows()) {
            terminal.out().println(row.entrySet().stream().map(cell -> cell.getKey().equals("evaluation")
                    ? cell.getValue() + ":"
                    : cell.getKey() + " " + cell.getValue()).collect(Collectors.joining("  ")));
        }
        terminal.out().println(table.questions() + " questions that are in all evaluations");
        settings.page().ifPresent(page -> {
            table.page().write(page);
            terminal.result("page: " + page);
        });
        return 0;
    }
}
