package dev.hone.train.distillation;

import module java.base;
import dev.hone.rollout.ModelText;
import dev.hone.text.DataException;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packer;
import dev.hone.text.image.ImageTokenizer;
import dev.hone.text.tokenizer.Tokenizer;

/** Encodes the images of a row again, for a teacher with the student's vocabulary and another image processor. */
record TeacherImages(ImageTokenizer student, Tokenizer teacher) implements UnaryOperator<Example> {
    /** Empty if the teacher can read the student's tokens. */
    static Optional<TeacherImages> of(Tokenizer student, Path studentFolder, Path teacherFolder) {
        Tokenizer teacher = ModelText.open(teacherFolder, "none").tokenizer();
        boolean alike = ImageTokenizer.processor(teacher)
                .equals(ImageTokenizer.processor(ModelText.open(studentFolder, "none").tokenizer()));
        return alike ? Optional.empty() : ImageTokenizer.of(student).map(images -> new TeacherImages(images, teacher));
    }

    /** The row with the teacher's tokens for its images, and the same trained tokens. */
    @Override
    public Example apply(Example row) { return new Example(Packer.batch(row.sequences().map(this::of).toList())); }

    private Encoded of(Encoded row) {
        IntStream.Builder ids = IntStream.builder();
        List<float[]> weights = new ArrayList<>();
        int from = 0;
        for (ImageTokenizer.Piece piece : student.pieces(row.ids())) {
            ImageTokenizer.requireSupport(teacher, piece.text());
            if (IntStream.range(piece.from(), piece.to()).anyMatch(i -> row.weight()[i] != 0)) {
                throw new DataException("the teacher encodes images differently, so their marks cannot be trained:"
                        + " train only on the replies");
            }
            int[] teacherIds = teacher.encode(piece.text());
            IntStream.concat(Arrays.stream(row.ids(), from, piece.from()), IntStream.of(teacherIds)).forEach(ids);
            weights.add(Arrays.copyOfRange(row.weight(), from, piece.from()));
            weights.add(new float[teacherIds.length]);
            from = piece.to();
        }
        Arrays.stream(row.ids(), from, row.length()).forEach(ids);
        weights.add(Arrays.copyOfRange(row.weight(), from, row.length()));
        return new Encoded(ids.build().toArray(), Example.concat(weights));
    }
}
