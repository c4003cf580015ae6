package dev.hone.cli.quickstart;

import module java.base;

/** A task on a few digits, with an answer that a rule can check. {@code world.yaml} has the names of the tasks. */
record QuickstartTask(String skill, List<Integer> items) {
    private static final List<String> SKILLS = List.of("order", "down", "largest", "smallest", "middle");
    private static final int HELD_OUT = 8;

    QuickstartTask { items = List.copyOf(items); }

    static QuickstartTask draw(Random random) {
        String skill = SKILLS.get(random.nextInt(SKILLS.size()));
        int count = skill.equals("middle") ? 3 : 3 + random.nextInt(2);
        return new QuickstartTask(skill, Stream.generate(() -> random.nextInt(10)).limit(count).toList());
    }

    /** Whether the task is held out from training. */
    boolean heldOut() { return Math.floorMod((skill + items).hashCode() * 0x9E3779B9 >>> 8, HELD_OUT) == 0; }

    String answer() {
        List<Integer> sorted = items.stream().sorted().toList();
        return switch (skill) {
            case "order" -> text(sorted);
            case "down" -> text(sorted.reversed());
            case "largest" -> text(List.of(sorted.getLast()));
            case "smallest" -> text(List.of(sorted.getFirst()));
            default -> text(List.of(sorted.get(1)));
        };
    }

    /** A plausible wrong answer. */
    String mistake(Random random) {
        String right = answer();
        return Stream.generate(() -> slip(random)).filter(answer -> !answer.equals(right)).findFirst().orElseThrow();
    }

    private String slip(Random random) {
        List<Integer> digits = new ArrayList<>(items);
        if (skill.equals("order") || skill.equals("down")) {
            Collections.shuffle(digits, random);
            digits.set(0, random.nextInt(4) == 0 ? random.nextInt(10) : digits.getFirst());
            return text(digits);
        }
        digits.add(random.nextInt(10));
        return digits.get(random.nextInt(digits.size())).toString();
    }

    /** Values for the texts in {@code world.yaml}. */
    Map<String, Object> words() { return new HashMap<>(Map.of("items", text(items), "answer", answer())); }

    private static String text(List<Integer> digits) {
        return String.join(" ", digits.stream().map(String::valueOf).toList());
    }
}
