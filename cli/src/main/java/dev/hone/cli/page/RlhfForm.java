package dev.hone.cli.page;

import module java.base;

import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Terminal;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notice;
import dev.hone.pipeline.rlhf.RlhfChecks;
import dev.hone.pipeline.rlhf.RlhfSettings;
import dev.hone.serve.board.FormCommand;

/** {@code hone rlhf} in the board's form. */
record RlhfForm(Commands commands) {
    static final String NAME = "rlhf";
    private static final List<String> TRAININGS = List.of("grpo", "ppo", "sft", "reward");
    private static final Pattern TABLE_ROW = Pattern.compile("\\S {2,}\\S");

    FormCommand command() {
        Command rlhf = commands.require(NAME);
        return new FormCommand(NAME, rlhf.manual().summary(), rlhf::reader,
                config -> RlhfChecks.require(config.get(RlhfSettings.class)), List.of(),
                Stream.concat(TRAININGS.stream().<Supplier<ConfigReader>>map(name -> commands.require(name)::reader),
                        commands.stages().stream()
                                .filter(stage -> List.of("teach", "rate", "gate", "compare").contains(stage.name()))
                                .<Supplier<ConfigReader>>map(stage -> stage::reader))
                        .toList());
    }

    /** The output of {@code hone plan} for a command line. Its table is one notice, and replaces the stages' lines. */
    List<Notice> plan(List<String> words) {
        List<String> planned = new ArrayList<>(words);
        int device = planned.indexOf("--device"); // in a plan, this flag names a type of hardware
        if (device >= 0) { planned.subList(device, device + 2).clear(); }
        Command plan = commands.require("plan").meant(planned, commands, "hone", _ -> {});
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream output = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        plan.run(new Command.Call(plan.reader().parse(plan.arguments(planned)),
                Stream.concat(Stream.of(plan.name()), planned.stream()).toList(), commands),
                Terminal.of(InputStream.nullInputStream(), output, output));
        List<String> parts = new ArrayList<>();
        bytes.toString(StandardCharsets.UTF_8).lines().filter(line -> !line.isBlank()).forEach(line -> {
            boolean continues = !parts.isEmpty() && TABLE_ROW.matcher(line).find()
                    && TABLE_ROW.matcher(parts.getLast()).find();
            parts.add(continues ? parts.removeLast() + "\n" + line : line);
        });
        Set<String> stages = parts.stream().filter(part -> part.contains("\n")).flatMap(String::lines)
                .map(row -> row.strip().split(" ", 2)[0]).collect(Collectors.toSet());
        return parts.stream()
                .filter(part -> !stages.contains(part.replaceFirst("^(plan: )?(stage )?", "").split(":", 2)[0]))
                .map(Notice::parse).toList();
    }
}
