package dev.hone.cli;

import module java.base;

import dev.hone.config.Descriptions;
import dev.hone.config.Nearest;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.rater.RatingStage;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.teach.TeachStage;

/** All commands. */
public record Commands(List<Command> all) {
    private static final String EXPERIMENTAL = """
            This method is experimental: its loss is tested, but it has no measured learning result and no test of its
            optimum. Check your model with hone evaluate.

            """;

    public Commands { all = List.copyOf(all); }

    /** There is no command of this name. */
    private static final class UnknownCommandException extends RuntimeException {
        UnknownCommandException(String message) { super(message); }
    }

    public Optional<Command> find(String name) {
        return all.stream().filter(command -> command.name().equals(name)).findFirst();
    }

    /** Like {@link #find}, but throws an exception that lists all commands if there is none of this name. */
    public Command require(String name) {
        return find(name).orElseThrow(() -> {
            List<String> known = all.stream().map(command -> command.name()).toList();
            return new UnknownCommandException("there is no command '" + name.replaceAll("\\p{Cntrl}", " ")
                    + "', expected one of " + String.join(", ", known) + "."
                    + Nearest.of(name, known).map(each -> " Did you mean " + each + "?").orElse("")
                    + " Run hone help --all for a description of each command.");
        });
    }

    public List<Stage> stages() {
        return Stream.concat(all.stream().flatMap(command -> command.stage().stream()),
                Stream.of(new RatingStage(Optional.empty()), new TeachStage(),
                        new CompareStage(Optional.empty(), List.of())))
                .toList();
    }

    /** The text of {@code hone help}: the everyday commands. */
    public String shortHelp() { return Manual.overview(); }

    /** The text of {@code hone help --all}: all commands by section, then general rules. */
    public String help() {
        Map<String, String> summaries = new LinkedHashMap<>();
        all.forEach(command -> summaries.put(command.name(), command.manual().markedSummary()));
        Manual helpManual = Manual.of("help", "help", Optional.empty());
        summaries.put("help", helpManual.summary());
        summaries.put("version", "print the version");
        Map<String, List<String>> sections = new LinkedHashMap<>(Manual.sections());
        List<String> others = new ArrayList<>(summaries.keySet());
        sections.values().forEach(others::removeAll);
        sections.put("Other", others);
        int width = summaries.keySet().stream().mapToInt(String::length).max().orElse(0);
        return helpManual.purpose().replace("{commands}\n", sections.entrySet().stream()
                .map(section -> section.getKey() + ":\n" + section.getValue().stream().filter(summaries::containsKey)
                        .map(name -> "  " + name + " ".repeat(width + 2 - name.length()) + summaries.get(name) + "\n")
                        .collect(Collectors.joining()))
                .collect(Collectors.joining("\n")));
    }

    /** The text of {@code hone help NAME}. For a command that chooses its settings, it has only the main ones. */
    public String shortHelp(String name, int width) {
        Map<String, List<String>> selection = Manual.mainSettings(name);
        String more = "\nhone help " + name + " --all lists all settings, and marks each one that Hone chooses.\n";
        return help(name, width, selection) + (selection.isEmpty() ? "" : more);
    }

    /** The text of {@code hone help NAME --all}: purpose, examples, and settings with their defaults. */
    public String help(String name, int width) { return help(name, width, Map.of()); }

    private String help(String name, int width, Map<String, List<String>> selection) {
        Optional<String> ofStage = stages().stream()
                .filter(stage -> stage.name().equals(name) && find(name).flatMap(Command::stage).isEmpty()).findFirst()
                .map(stage -> "The stage " + name + " of hone rlhf and hone pipeline takes these keys as --" + name
                        + ".key:\n\n" + Descriptions.help(width, stage.reader(), Map.of(), List.of()));
        if (find(name).isEmpty() && ofStage.isPresent()) { return ofStage.get(); }
        Command command = require(name);
        Manual manual = command.manual();
        return "hone " + name + ": " + manual.summary() + "\n\n" + (manual.experimental() ? EXPERIMENTAL : "")
                + manual.purpose().strip() + "\n\nUsage: hone " + name + " " + manual.usage() + "\n\nExamples:\n"
                + manual.examples().stream().map(example -> "  " + example + "\n").collect(Collectors.joining()) + "\n"
                + Descriptions.help(width, command.reader(), selection, command.choosableKeys())
                + ofStage.map("\n"::concat).orElse("");
    }
}
