import module java.base;
import tools.jackson.databind.json.JsonMapper;

/** Writes the first model and the tasks of examples/ToolUse.java to a folder: {@code ToolTasks FOLDER SEED}. */
public final class ToolTasks {
    private ToolTasks() {}

    public static void main(String[] args) throws IOException {
        Path folder = Path.of(args[0]);
        ToolUse.Start start = ToolUse.prepare(folder, Long.parseLong(args[1]), 250, 300);
        write(folder.resolve("tasks.jsonl"), start.tasks());
        write(folder.resolve("unseen.jsonl"), start.unseen());
    }

    private static void write(Path file, List<Map<String, String>> rows) throws IOException {
        Files.write(file, rows.stream().map(JsonMapper.shared()::writeValueAsString).toList());
    }
}
