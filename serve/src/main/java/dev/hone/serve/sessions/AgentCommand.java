package dev.hone.serve.sessions;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.serve.Json;
import dev.hone.serve.ServerKey;

/**
 * An agent that is a command of the system's shell. It finds its model in the variables that OpenAI's clients read,
 * {@code OPENAI_BASE_URL} and {@code OPENAI_API_KEY}, and the task in {@code HONE_PROMPT} and, with all messages, on
 * standard input. Columns such as the correct answer are not passed on, because the model could read them.
 *
 * @param command runs with {@code sh -c}, or {@code cmd /c} on Windows
 */
record AgentCommand(String command) implements Agent {
    /** Systems limit the length of a variable. */
    private static final int LONGEST = 100_000;
    private static final int TAIL_LENGTH = 2000;

    /** The command ended with an error. */
    static final class FailedException extends Exception {
        FailedException(int code, String output) {
            super("exit code " + code, output.isEmpty() ? null : new IOException(output));
        }
    }

    @Override
    public Optional<Score> work(AgentTask task) throws IOException, InterruptedException, FailedException {
        boolean windows = System.getProperty("os.name").startsWith("Windows");
        ProcessBuilder builder = new ProcessBuilder(windows
                ? List.of("cmd", "/c", command)
                : List.of("/bin/sh", "-c", command)).redirectErrorStream(true);
        Map<String, String> variables = builder.environment();
        // A model with a shell could read these keys. The agent itself may need that of chat clients.
        EnumSet.complementOf(EnumSet.of(ServerKey.CLIENT)).forEach(key -> variables.remove(key.variable()));
        variables.put("OPENAI_BASE_URL", task.baseUrl());
        variables.put("OPENAI_API_KEY", task.apiKey());
        variables.put("HONE_ROW", String.valueOf(task.row()));
        if (task.prompt().length() <= LONGEST) { variables.put("HONE_PROMPT", task.prompt().replace("\0", "")); }
        Process process = builder.start();
        try {
            Thread.startVirtualThread(() -> write(process, task));
            CompletableFuture<String> output = output(process);
            int code = process.waitFor();
            if (code != 0) {
                throw new FailedException(code, output.completeOnTimeout("", 1, TimeUnit.SECONDS).join());
            }
            return Optional.empty();
        } finally {
            List<ProcessHandle> started = process.descendants().toList();
            process.destroyForcibly(); // first, because a shell would start its next command when a child ends
            started.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static void write(Process process, AgentTask task) {
        try (Writer input = process.outputWriter(StandardCharsets.UTF_8)) {
            input.write(Json.text(Json.object("row", task.row(), "messages", task.json())));
        } catch (IOException unread) {
            // most agents read only the variables
        }
    }

    /** The last characters of the output, which can stay open if the command has started other processes. */
    private static CompletableFuture<String> output(Process process) {
        CompletableFuture<String> last = new CompletableFuture<>();
        Thread.ofPlatform().daemon().name("output of an agent").start(() -> {
            StringBuilder text = new StringBuilder();
            char[] buffer = new char[TAIL_LENGTH];
            try (Reader reader = process.inputReader()) {
                for (int read = reader.read(buffer); read >= 0; read = reader.read(buffer)) {
                    text.append(buffer, 0, read);
                    if (text.length() > 2 * TAIL_LENGTH) { text.delete(0, text.length() - TAIL_LENGTH); }
                }
            } catch (IOException ended) {
                // the output until then is enough
            }
            last.complete(text.substring(Math.max(0, text.length() - TAIL_LENGTH)).strip());
        });
        return last;
    }
}
