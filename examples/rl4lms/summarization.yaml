# CNN/DailyMail: one sentence a line in the references
metrics: [meteor_wordnet, rouge_1, rouge_2, rouge_l, rouge_lsum, bleu_rl4lms]
diversity: true
max_completion_length: 100
