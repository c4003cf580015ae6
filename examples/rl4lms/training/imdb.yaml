# Positive continuations of film reviews. Rows: {"text": "I saw this film on a rainy day …"}
model: lvwerra/gpt2-imdb
reward: "model(path=lvwerra/distilbert-imdb, label=POSITIVE, output=probability)"
prompt_tokens: 64
learning_rate: 1e-6
per_device_train_batch_size: 16
num_mini_batches: 2
max_completion_length: 48
min_new_tokens: 48
top_k: 50
kl_coef: 0.1
kl_target: 4.8
max_steps: 1000
num_iterations: 5
gamma: 0.99
lam: 0.95
vf_coef: 0.5
max_grad_norm: 0.5
lr_scheduler_type: constant
temperature: 1
