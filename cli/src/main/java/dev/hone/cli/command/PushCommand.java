package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.AtomicFiles;
import dev.hone.hub.Hub;

/** {@code hone push}: uploads a model folder to the hub. */
public final class PushCommand extends Command {
    private static final String CARD = "README.md";

    @SettingGroup("Push")
    record Settings(
            @Setting(required = true, doc = "Folder of a model or an adapter, such as a run's model.")
            Path folder,
            @Setting(required = true, aliases = {
                    "hub_model_id",
                    "repo_id"}, doc = "Name of the repository on the hub: user/name or organisation/name.")
            String repository,
            @Setting(value = "true", aliases = {"private", "hub_private_repo"}, doc = "Create a private repository, and"
                    + " refuse a public one. With false, a new repository is public.")
            boolean isPrivate,
            @Setting(value = "main", aliases = "hub_revision", doc = "Branch; created if it does not exist.")
            String revision,
            @Setting(value = "Upload model", doc = "Commit message.")
            String commitMessage) {
    }

    public PushCommand() { super("push", List.of(Settings.class)); }

    @Override public List<String> bare(List<String> words) { return List.of("folder", "repository"); }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        Path folder = settings.folder();
        boolean model = Stream.of("config.json", "adapter_config.json").map(folder::resolve)
                .anyMatch(Files::isRegularFile);
        new Checks().require(model, "folder", folder, "a folder with config.json or adapter_config.json",
                Files.isDirectory(folder.resolve("model")) ? "Give " + folder.resolve("model") + "." : "").done();
        if (!Files.exists(folder.resolve(CARD)) || ModelCard.isMade(folder.resolve(CARD))) {
            AtomicFiles.replace(folder.resolve(CARD),
                    ModelCard.of(folder, settings.repository()).text().getBytes(StandardCharsets.UTF_8));
            terminal.note("wrote " + folder.resolve(CARD) + ", the model card");
        }
        terminal.result(
                Hub.push(folder, settings.repository() + "@" + settings.revision(), settings.isPrivate(),
                        settings.commitMessage(), terminal::note));
        return 0;
    }
}
