import dev.hone.Hone;

/**
 * Hone's side of the job classify in speed.py. Its arguments are a model, a file with a text on each line, and a
 * quantisation. It prints the first answer. Each line of its input has a number of threads and a range of texts. It
 * answers these, and prints the seconds and the answers.
 */
void main(String[] args) throws Exception {
    List<String> texts = Files.readAllLines(Path.of(args[1]));
    try (var classifier = Hone.classifier(args[0], with -> with.quantisation(args[2]))) {
        IO.println(classifier.answer(texts.getFirst()));
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            int[] given = Stream.of(line.split(" ")).mapToInt(Integer::parseInt).toArray();
            List<String> asked = texts.subList(given[1], given[2]);
            long start = System.nanoTime();
            List<String> answers = new ArrayList<>();
            try (ExecutorService pool = Executors.newFixedThreadPool(given[0])) {
                for (Future<String> answer : asked.stream().map(text -> pool.submit(() -> classifier.answer(text)))
                        .toList()) {
                    answers.add(answer.get());
                }
            }
            IO.println((System.nanoTime() - start) / 1e9 + "\t" + String.join("\t", answers));
        }
    }
}
