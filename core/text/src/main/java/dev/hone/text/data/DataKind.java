package dev.hone.text.data;

import module java.base;

/** The kind of data that a method needs, which determines how columns are interpreted. */
public enum DataKind {
    /** Demonstrations; if a prompt has several answers, the best one. */
    DEMONSTRATIONS("demonstrations", Shape.MESSAGES, Shape.PROMPT_COMPLETION, Shape.INSTRUCTION, Shape.TEXT,
            Shape.SCORED, Shape.RANKED, Shape.COMPARED),
    /** Pairs of a better and a worse answer. Scored and ranked lists are converted to pairs. */
    PREFERENCES("preference pairs", Shape.PREFERENCE, Shape.SAFETY, Shape.SCORED, Shape.RANKED, Shape.COMPARED),
    /** Single answers labelled good or bad. Pairs are split. */
    JUDGED("judged answers", Shape.JUDGED, Shape.PREFERENCE),
    /** Ranked answers. Scored lists and pairs are converted. */
    RANKED("ranked answers", Shape.SCORED, Shape.RANKED, Shape.PREFERENCE, Shape.COMPARED),
    /** Texts with a score or a class. */
    GRADED("texts with a score or class", Shape.GRADED),
    /** Pairs with safety labels. */
    SAFETY("pairs with safety labels", Shape.SAFETY),
    /** Solutions with labelled steps. */
    STEPS("judged steps", Shape.STEPS),
    /** Prompts for a policy. */
    PROMPTS("prompts", Shape.PROMPT);

    private final String title;
    private final List<Shape> shapes;

    DataKind(String title, Shape... shapes) {
        this.title = title;
        this.shapes = List.of(shapes);
    }

    public String title() { return title; }

    /** The accepted shapes, in the order of detection. */
    public List<Shape> shapes() { return shapes; }

    /** Whether single rated answers become pairs for this kind. */
    public boolean compares() { return this == PREFERENCES || this == RANKED; }

    /** The main kind of a shape. */
    public static DataKind of(Shape shape) {
        return Arrays.stream(values()).filter(kind -> kind.shapes.contains(shape)
                && (kind == DEMONSTRATIONS) == shape.demonstrates()).findFirst().orElseThrow();
    }

    public String examples() {
        return shapes.stream().map(Shape::example).collect(Collectors.joining("\n  ", "\n  ", ""));
    }
}
