package dev.hone.cli.recipe;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.text.Pixels;

/**
 * The data of the recipe {@code pictures}: three differently coloured shapes in three quarters of a picture, and
 * questions for their places.
 */
final class Shapes {
    private static final int TRAINING = 24;
    private static final int HELD_OUT = 20;
    private static final int SIDE = 256;
    private static final List<String> QUARTERS = List.of("top left", "top right", "bottom left", "bottom right");

    private Shapes() {}

    private enum Colour {
        RED(0xDC2828), GREEN(0x28A03C), BLUE(0x2850DC), YELLOW(0xF0C81E);

        final int rgb;

        Colour(int rgb) { this.rgb = rgb; }
    }

    private enum Form {
        CIRCLE, SQUARE, TRIANGLE;

        /** Whether the form covers a point. Both coordinates run from -1 to 1. */
        boolean covers(double x, double y) {
            return switch (this) {
                case CIRCLE -> x * x + y * y <= 1;
                case SQUARE -> Math.max(Math.abs(x), Math.abs(y)) <= 0.9;
                case TRIANGLE -> Math.abs(x) <= (y + 1) / 2;
            };
        }
    }

    /** Writes {@code train.jsonl} and {@code test.jsonl} with their own pictures. All answers are equally frequent. */
    static void write(Path folder) {
        Random random = new Random(0);
        write(folder, "train", TRAINING, 3, random);
        write(folder, "test", HELD_OUT, 2, random);
    }

    /** @param questions for each picture */
    private static void write(Path folder, String part, int pictures, int questions, Random random) {
        StringBuilder rows = new StringBuilder();
        for (int picture = 0; picture < pictures; picture++) {
            String file = "images/" + part + "-" + picture + ".png";
            Pixels pixels = Pixels.filled(SIDE, SIDE, 0xFFFFFF);
            List<Colour> colours = shuffled(Colour.values(), random);
            List<Form> forms = shuffled(Form.values(), random);
            for (int i = 0; i < forms.size(); i++) {
                int quarter = (picture + i) % QUARTERS.size();
                draw(pixels, forms.get(i), colours.get(i), quarter, random);
                if (i < questions) {
                    rows.append(row(file, (colours.get(i) + " " + forms.get(i)).toLowerCase(Locale.ROOT), quarter));
                }
            }
            AtomicFiles.replace(folder.resolve(file), pixels.png());
        }
        AtomicFiles.replace(folder.resolve(part + ".jsonl"), rows.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static <T> List<T> shuffled(T[] values, Random random) {
        List<T> list = Arrays.asList(values);
        Collections.shuffle(list, random);
        return list;
    }

    private static void draw(Pixels pixels, Form form, Colour colour, int quarter, Random random) {
        int radius = random.nextInt(SIDE / 8, SIDE / 6);
        int left = quarter % 2 * SIDE / 2 + SIDE / 4 + random.nextInt(-SIDE / 20, SIDE / 20);
        int top = quarter / 2 * SIDE / 2 + SIDE / 4 + random.nextInt(-SIDE / 20, SIDE / 20);
        for (int y = -radius; y <= radius; y++) {
            for (int x = -radius; x <= radius; x++) {
                if (form.covers((double) x / radius, (double) y / radius)) {
                    pixels.set(left + x, top + y, colour.rgb);
                }
            }
        }
    }

    private static String row(String file, String shape, int quarter) {
        return "{\"image\": \"" + file + "\", \"question\": \"Where is the " + shape
                + ": top left, top right, bottom left or bottom right?\", \"answer\": \"" + QUARTERS.get(quarter)
                + "\"}\n";
    }
}
