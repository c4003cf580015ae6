# A sentence with given concepts. Rows: {"prompt": "generate a sentence with: dog park run.", "references": ["A dog runs in the park."]}
model: google-t5/t5-base
reward: "text_metric(metric=meteor_wordnet, fact=references)"
learning_rate: 2e-6
per_device_train_batch_size: 16
num_mini_batches: 8
max_length: 20
max_completion_length: 20
min_new_tokens: 5
kl_coef: 0.001
kl_target: 40
entropy_coef: 0.01
max_steps: 8000
num_iterations: 5
gamma: 0.99
lam: 0.95
vf_coef: 0.5
max_grad_norm: 0.5
lr_scheduler_type: constant
temperature: 1
