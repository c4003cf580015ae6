package dev.hone.cli.command;

import module java.base;

import dev.hone.cli.BestOfSettings;
import dev.hone.cli.Chat;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Dialogue;
import dev.hone.cli.DraftSettings;
import dev.hone.cli.Picker;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Nearest;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.PrepackedWeights;
import dev.hone.pipeline.io.TextGenerator;
import dev.hone.pipeline.io.WeightSettings;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.data.RowImages;
import dev.hone.train.settings.ModelSettings;

/** {@code hone chat}: a conversation with a model. */
public final class ChatCommand extends Command {
    @SettingGroup("Chat")
    record Settings(
            @Setting(doc = "Base URL of an OpenAI-compatible server, instead of a model folder: --url"
                    + " http://127.0.0.1:8000/v1. Works with system, model (its name there), max_new_tokens,"
                    + " temperature, seed, chat_template_kwargs and api_key_env.")
            Optional<String> url,
            @Setting(textFile = true, aliases = "system_prompt", doc = "System message of the chat: a text, or a .txt or .md file.")
            Optional<String> system,
            @Setting(files = true, doc = "Chat template: a built-in name, a .jinja file, or none for plain"
                    + " text; empty = the model's template.")
            String chatTemplate,
            @Setting(doc = "Variables of the chat template, such as enable_thinking=false.")
            Map<String, String> chatTemplateKwargs,
            @Setting(files = true, doc = "Image files for the first question, for a model that sees. /image adds later ones.")
            List<String> image) {}

    public ChatCommand() {
        super("chat", List.of(ModelSettings.class, WeightSettings.class, Settings.class,
                TextGenerator.Settings.class, BestOfSettings.class, DraftSettings.class));
    }

    /** With a URL, the chat uses a server and has other settings. */
    @Override public Command meant(List<String> words, Commands commands, String caller, Consumer<String> notes) {
        return Endpoint.isNamed(words)
                ? new RemoteChatCommand()
                : this;
    }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        new Checks()
                .require(settings.url().isEmpty(), "url", settings.url().orElse(""), "--url on the command line",
                        "A chat with a server has different settings.")
                .done();
        ModelSettings files = call.get(ModelSettings.class);
        List<Image> images = new ArrayList<>(settings.image().stream().map(Path::of).map(Image::of).toList());
        TextGenerator.Settings sampling = call.get(TextGenerator.Settings.class);
        BestOfSettings picks = call.get(BestOfSettings.class);
        try (Picker picker = picks.open(files, Map.of(), terminal::note);
                TextGenerator generator = call.get(DraftSettings.class).open(files, sampling,
                        () -> TextGenerator.open(files, call.get(WeightSettings.class), settings.chatTemplate(),
                                settings.chatTemplateKwargs(), sampling, 1, List.of(), terminal::note));
                PrepackedWeights _ = generator.prepacked();
                Chat chat = new Chat(generator, settings.system(), picker.bestOf(), terminal)) {
            if (terminal.interactive()) {
                terminal.note("Chat with " + ServeCommand.usualName(files.model())
                        + ". /quit or Ctrl-D leaves, /help lists more.");
            }
            if (generator.model().template().isEmpty()) {
                terminal.note(
                        "(no chat template: each line is continued as plain text; choose one with --chat_template)");
            }
            return new Session(chat, terminal, images).run();
        }
    }

    /** A chat: lines in, replies out, and a few commands that begin with a slash. */
    record Session(Dialogue chat, Terminal terminal, List<Image> images) {
        Session(Dialogue chat, Terminal terminal) { this(chat, terminal, new ArrayList<>()); }

        private static final String HELP = """
                /image FILE     add a picture to the next question, for a model that sees
                /retry          replace the last reply by another one
                /temperature T  set the temperature of the next replies
                /top_p P        set top_p for the next replies
                /reset          start a new chat
                /system TEXT    start a new chat with this system message, or with none
                /save FILE      append the chat to a file, as a row of JSON Lines to train on
                /help           this list
                /exit, /quit    leave, as Ctrl-D does; Ctrl-C stops a reply
                A line that ends with \\ continues on the next line.""";
        private static final List<String> COMMANDS = List.of("/reset", "/retry", "/temperature", "/top_p", "/system",
                "/image", "/save", "/help", "/exit", "/quit");
        private static final Set<String> LEAVING = Set.of("/exit", "/quit");

        int run() {
            while (true) {
                Optional<String> line = read();
                if (line.isEmpty() || LEAVING.contains(line.get().strip())) { return 0; }
                Optional<Integer> end = Optional.empty();
                if (line.get().startsWith("/")) {
                    end = command(line.get().strip());
                } else if (!line.get().isBlank()) { end = answer(() -> chat.answer(withImages(line.get()))); }
                if (end.isPresent()) { return end.get(); }
            }
        }

        private Optional<String> read() {
            StringBuilder text = new StringBuilder();
            while (true) {
                if (terminal.interactive()) { terminal.show(text.isEmpty() ? "\n> " : "  "); }
                Optional<String> line = terminal.readLine();
                if (line.isEmpty()) { return text.isEmpty() ? line : Optional.of(text.toString()); }
                boolean goesOn = line.get().endsWith("\\");
                text.append(goesOn ? line.get().substring(0, line.get().length() - 1) + "\n" : line.get());
                if (!goesOn) { return Optional.of(text.toString()); }
            }
        }

        private Optional<Integer> answer(Supplier<Optional<Integer>> reply) {
            try {
                return reply.get();
            } catch (DataException | ModelException refused) {
                terminal.note("(not answered: " + refused.getMessage() + ")");
                return Optional.empty();
            }
        }

        /** @return the exit code if a signal requested the end of the process */
        private Optional<Integer> command(String line) {
            int space = line.indexOf(' ');
            String name = space < 0 ? line : line.substring(0, space);
            String rest = space < 0 ? "" : line.substring(space + 1).strip();
            switch (name) {
                case "/retry" -> {
                    if (!chat.isEmpty()) { return answer(chat::retry); }
                    terminal.note("(there is no reply to replace yet)");
                }
                case "/temperature" -> set("temperature", rest, value -> value >= 0, "0 or more", chat::temperature);
                case "/top_p" -> set("top_p", rest, value -> value > 0 && value <= 1, "above 0, at most 1", chat::topP);
                case "/reset" -> {
                    chat.reset();
                    terminal.note("(begun anew)");
                }
                case "/system" -> {
                    chat.reset(rest);
                    terminal.note(rest.isEmpty()
                            ? "(new chat without a system message)"
                            : "(new chat with the system message: " + rest + ")");
                }
                case "/image" -> attach(rest);
                case "/save" -> save(rest);
                case "/help" -> terminal.note(HELP);
                default -> terminal.note("(there is no command " + name
                        + Nearest.of(name, COMMANDS).map(near -> "; did you mean " + near + "?").orElse(".")
                        + " There are " + String.join(", ", COMMANDS) + ")");
            }
            return Optional.empty();
        }

        private void set(String name, String text, DoublePredicate valid, String range, DoubleConsumer setting) {
            if (text.matches("\\d{1,9}(\\.\\d*)?|\\.\\d+") && valid.test(Double.parseDouble(text))) {
                setting.accept(Double.parseDouble(text));
                terminal.note("(" + name + " is " + text + " now)");
            } else {
                terminal.note("(" + name + " is unchanged: found '" + text + "', expected a number, " + range
                        + ", as in /" + name + " 0.8)");
            }
        }

        /** Terminals put quotes around a file that is dropped on them. */
        private void attach(String name) {
            try {
                images.add(Image.of(Path.of(name.replaceFirst("^(['\"])(.*)\\1$", "$2"))));
                terminal.note("(the next question has this picture of " + images.getLast().width() + " × "
                        + images.getLast().height() + " pixels)");
            } catch (DataException | InvalidPathException unusable) {
                terminal.note(name.isEmpty() ? "(name a file: /image photo.jpg)" : "(" + unusable.getMessage() + ")");
            }
        }

        private String withImages(String question) {
            String content = Message.user(images, question).content();
            images.clear();
            return content;
        }

        private void save(String name) {
            if (name.isEmpty() || chat.isEmpty()) {
                terminal.note(name.isEmpty() ? "(name a file: /save chat.jsonl)" : "(there is nothing to save yet)");
                return;
            }
            try {
                String row = RowImages.line(Map.of("messages", chat.messages().stream().map(Message::toMap).toList()));
                Files.writeString(Path.of(name), row + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                terminal.note("(saved as a row of " + name + ")");
            } catch (IOException | InvalidPathException e) {
                terminal.note("(not saved: " + name + " cannot be written, " + e + "; choose another file)");
            }
        }
    }
}
