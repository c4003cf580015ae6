# The next turn of an everyday dialogue
metrics: [meteor_wordnet, rouge_1, rouge_2, rouge_l, rouge_lsum, bleu_rl4lms, bleu]
diversity: true
max_completion_length: 20
