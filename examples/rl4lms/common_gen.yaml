# A sentence with given concepts
metrics: [meteor_wordnet, rouge_1, rouge_2, rouge_l, rouge_lsum, bleu_rl4lms, cider]
diversity: true
max_completion_length: 20
