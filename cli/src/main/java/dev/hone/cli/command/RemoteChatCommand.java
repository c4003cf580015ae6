package dev.hone.cli.command;

import module java.base;

import dev.hone.cli.Command;
import dev.hone.cli.RemoteChat;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.text.template.TemplateVariables;

/** {@code hone chat --url}: a conversation with a model on a server. {@link ChatCommand} hands over to it. */
final class RemoteChatCommand extends Command {
    @SettingGroup("Chat with a server")
    record Settings(
            @Setting(required = true, doc = "Base URL of an OpenAI-compatible server, such as http://127.0.0.1:8000/v1.")
            String url,
            @Setting(doc = "Name of the model on the server. Default: the first model that the server lists.")
            Optional<String> model,
            @Setting(value = "HONE_API_KEY", doc = "Name of the environment variable with the server's key, if it needs one.")
            String apiKeyEnv,
            @Setting(textFile = true, aliases = "system_prompt", doc = "System message of the chat: a text, or a .txt or .md file.")
            Optional<String> system,
            @Setting(min = 1, doc = "Maximum length of a reply in tokens. Default: the server's setting.")
            Optional<Integer> maxNewTokens,
            @Setting(min = 0, doc = "Sampling temperature; 0 = always the most probable token. Default: the server's"
                    + " setting.")
            Optional<Double> temperature,
            @Setting(doc = "Seed of the sampling; the same seed gives the same text. Default: a new seed each time.")
            Optional<Long> seed,
            @Setting(doc = "Variables of the chat template, such as enable_thinking=false.")
            Map<String, String> chatTemplateKwargs) {
        Settings {
            new Checks().require(url.isEmpty() || url.matches("https?://[^\\s/]+(/.*)?"), "url", url,
                    "an address that begins with http:// or https://").done();
        }
    }

    RemoteChatCommand() { super("chat", List.of(Settings.class)); }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        Map<String, Object> options = new LinkedHashMap<>();
        settings.maxNewTokens().ifPresent(tokens -> options.put("max_tokens", tokens));
        settings.temperature().ifPresent(value -> options.put("temperature", value));
        settings.seed().ifPresent(value -> options.put("seed", value));
        if (!settings.chatTemplateKwargs().isEmpty()) {
            options.put(TemplateVariables.NAME, TemplateVariables.of(settings.chatTemplateKwargs()));
        }
        Optional<String> key = Optional.ofNullable(System.getenv(settings.apiKeyEnv())).filter(text -> !text.isBlank());
        try (RemoteChat chat = new RemoteChat(settings.url(), key, settings.model(), settings.system(), options,
                terminal)) {
            if (terminal.interactive()) {
                terminal.note("Chat with " + chat.model() + " at " + settings.url()
                        + ". /quit or Ctrl-D leaves, /help lists more.");
            }
            return new ChatCommand.Session(chat, terminal).run();
        }
    }
}
