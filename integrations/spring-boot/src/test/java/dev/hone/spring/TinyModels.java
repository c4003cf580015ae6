package dev.hone.spring;

import module java.base;
import org.awaitility.Awaitility;

/** BootVersionsTest also runs this package's tests in a project outside the clone, so they do not use the testkit. */
final class TinyModels {
    private static final Path CLONE = Path.of(System.getProperty("clone", "../.."));
    private static final Path GOLDEN = CLONE.resolve("testkit/src/main/resources/golden");

    static {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(3)); // as the testkit does
    }

    private TinyModels() {}

    /** A random model with a chat template and 2048 positions. */
    static Path language(Path folder) throws IOException {
        copy(GOLDEN.resolve("runs/init"), folder);
        replace(folder.resolve("config.json"), "(\"max_position_embeddings\": )\\d+", "$12048");
        Files.writeString(folder.resolve("chat_template.jinja"), """
                {% if tools %}{{ tools | tojson }}{% endif %}{% for message in messages %}<|im_start|>{{ message.role }}
                {{ message.content }}{% for call in message.tool_calls or [] %}<tool_call>
                {"name": "{{ call.function.name }}", "arguments": {{ call.function.arguments | tojson }}}
                </tool_call>{% endfor %}<|im_end|>
                {% endfor %}{% if add_generation_prompt %}<|im_start|>assistant
                {% endif %}""");
        return folder;
    }

    /** A random reward model. */
    static Path reward(Path folder) throws IOException {
        copy(GOLDEN.resolve("runs/init"), folder);
        copy(GOLDEN.resolve("runs/init_reward"), folder);
        return folder;
    }

    /** A random classifier with the classes c0, c1 and c2. */
    static Path classifier(Path folder) throws IOException {
        copy(GOLDEN.resolve("models/bert_seqcls"), folder);
        Files.writeString(folder.resolve("vocab.txt"), "[PAD]\n[UNK]\n[CLS]\n[SEP]\n[MASK]\n"
                + "abcdefghijklmnopqrstuvwxyz0123456789".replaceAll(".", "$0\n##$0\n"));
        replace(folder.resolve("config.json"), "LABEL_", "c");
        return folder;
    }

    private static void replace(Path file, String pattern, String replacement) throws IOException {
        Files.writeString(file, Files.readString(file).replaceAll(pattern, replacement));
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
