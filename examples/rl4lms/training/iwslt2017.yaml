# Translation from English to German. Rows: {"prompt": "translate English to German: The boat is late.", "references": ["Das Boot ist verspätet."]}
model: google-t5/t5-base
reward: "text_metric(metric=ter, fact=references)"
learning_rate: 1e-6
per_device_train_batch_size: 16
num_mini_batches: 4
max_length: 128
max_completion_length: 128
top_k: 10
kl_coef: 0.001
kl_target: 25
max_steps: 1000
num_iterations: 5
gamma: 0.99
lam: 0.95
vf_coef: 0.5
max_grad_norm: 0.5
lr_scheduler_type: constant
temperature: 1
