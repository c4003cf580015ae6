# The next turn of an everyday dialogue. Rows: {"prompt": "How was the trip? <EOU> Long. <EOU>", "references": ["Did you sleep?"]}
model: openai-community/gpt2
reward: "text_metric(metric=meteor_wordnet, fact=references)"
learning_rate: 1e-6
per_device_train_batch_size: 16
num_mini_batches: 4
max_length: 128
max_completion_length: 20
min_new_tokens: 2
top_k: 20
kl_coef: 0.2
kl_target: 10
max_steps: 1000
num_iterations: 5
gamma: 0.99
lam: 0.95
vf_coef: 0.5
max_grad_norm: 0.5
lr_scheduler_type: constant
temperature: 1
