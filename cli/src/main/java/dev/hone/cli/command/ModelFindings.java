package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.command.DoctorCommand.Finding;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.TrainingRecord;
import dev.hone.model.hub.ModelProbe;
import dev.hone.model.hub.WeightFormat;
import dev.hone.rollout.ModelText;
import dev.hone.tensor.safetensors.SafetensorsException;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.template.ConversationRenderer;
import tools.jackson.databind.json.JsonMapper;

/** The checks of {@code hone doctor --model}. */
final class ModelFindings {
    private ModelFindings() {}

    static List<Finding> of(Path folder) {
        HubConfig.requireFolder(folder);
        List<Finding> findings = new ArrayList<>();
        try {
            findings.add(Finding.ok("family", HubConfig.read(folder).modelType()));
            if (AdapterFolder.isAdapter(folder)) {
                Optional<String> changed = TrainingRecord.changedBase(folder);
                String base = AdapterFolder.base(folder).orElse("") + ", quantisation "
                        + WeightFormat.trained(folder).kind().name().toLowerCase(Locale.ROOT);
                findings.add(changed.map(problem -> new Finding("base", base, "failed", problem))
                        .orElse(Finding.ok("base", base)));
                if (changed.isPresent()) { return findings; }
            }
            ModelText text = ModelText.open(folder, "");
            findings.add(Finding.ok("prompt", prompt(text)));
            findings.add(Finding.ok("end tokens", text.endTokens().stream().sorted()
                    .flatMap(id -> text.tokenizer().vocabulary().token(id).stream()).toList().toString()));
            findings.add(outputs(ModelProbe.read(folder), ModelProbe.measure(folder)));
        } catch (ModelException | DataException | SafetensorsException damaged) {
            findings.add(
                    new Finding("model", folder + " does not open", "failed", String.valueOf(damaged.getMessage())));
        }
        return findings;
    }

    private static String prompt(ModelText text) {
        if (text.template().isEmpty()) { return "plain text, without a chat template"; }
        String rendered = ConversationRenderer.ofTexts(text.template().get())
                .render(List.of(Message.user("Hello")), true).text();
        return JsonMapper.shared().writeValueAsString(rendered);
    }

    private static Finding outputs(Optional<ModelProbe> stored, ModelProbe found) {
        if (stored.isEmpty()) {
            return Finding.ok("outputs", "computed, but not compared: the folder has none of a run");
        }
        Optional<String> mismatch = stored.get().mismatch(found);
        return mismatch.isPresent()
                ? new Finding("outputs", "this is not the trained model: " + mismatch.get(), "failed",
                        "Restore the files that the run has saved, and the base of an adapter.")
                : Finding.ok("outputs", String.format(Locale.ROOT, "as at the end of the run; mean difference %.6f",
                        stored.get().difference(found)));
    }
}
