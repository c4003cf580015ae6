site_name: Hone
site_description: Fine-tuning of language models on the JVM
docs_dir: ../../docs
site_dir: target/site
hooks: [pages.py]
use_directory_urls: false
theme:
  name: material
  font: false
  features: [navigation.sections, navigation.top, search.highlight, content.code.copy]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: indigo}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: indigo}
markdown_extensions: [tables, fenced_code, toc: {permalink: true}, pymdownx.highlight, pymdownx.superfences]
plugins: [search]
validation:
  nav: {omitted_files: warn, not_found: warn}
  links: {not_found: warn, anchors: warn, unrecognized_links: warn}
nav:
  - Home: index.md
  - All pages: contents.md
  - Start:
      - Install: install.md
      - Should you train?: guide-start.md
      - Glossary: glossary.md
      - Troubleshooting: troubleshooting.md
      - 快速上手: zh-CN/first-steps.md
  - Guides:
      - RLHF: rlhf.md
      - Guidelines: guidelines.md
      - Preferences: guide-preferences.md
      - A reward: guide-rewards.md
      - A format or facts: guide-facts.md
      - Classifiers: classifiers.md
      - Shipping: guide-shipping.md
      - Recipes: recipes.md
  - Java:
      - The API: java.md
      - Spring Boot: spring.md
      - Integrations: integrations.md
      - ONNX for Java 17: onnx.md
  - Data:
      - Columns: data.md
      - Files: data-files.md
      - Chat templates and replies: chat-templates.md
      - Images: vision.md
  - Feedback:
      - Annotating: annotate.md
      - Thumbs, stars and votes: feedback.md
      - Ratings of two versions: ratings.md
  - Methods:
      - Choosing: choosing.md
      - Preferences and reward models: preferences.md
      - Reinforcement learning: reinforcement-learning.md
      - Rewards: rewards.md
      - Tools and environments: agents.md
      - Distillation: distillation.md
      - Formulas: objectives/README.md
  - Runs:
      - Training: training.md
      - Adapters: adapters.md
      - Optimizers: optimizers.md
      - Memory: memory.md
      - Checkpoints and model folders: checkpoints.md
      - Pipelines and sweeps: pipeline.md
      - The board: board.md
      - GPUs: gpu.md
      - A rented GPU: rented-gpu.md
      - Clusters: cluster.md
  - Quality:
      - The verdict: verdict.md
      - Its checks: verdict-checks.md
      - Evaluation: evaluation.md
  - Models:
      - Families: models.md
      - Published scorers: scorers.md
      - Hub: hub.md
      - GGUF: gguf.md
      - Generate and chat: generate.md
      - Server: serve.md
      - Proxies and tunnels: remote.md
  - Other tools:
      - TRL: from-trl.md
      - OpenAI: from-openai.md
      - LLaMA-Factory, axolotl and others: from-others.md
  - Reference:
      - Settings of training: settings.md
      - Settings of evaluate: settings-evaluate.md
      - Settings of benchmark: settings-benchmark.md
      - Settings of serve: settings-serve.md
      - Routes: routes.md
      - Limits of input: limits.md
      - Security: security.md
  - Measurements:
      - Results: results.md
      - Performance: performance.md
  - The code:
      - Architecture: architecture.md
      - Kernels: kernels.md
      - Contributing: contributing.md
      - Java API: api/index.html
not_in_nav: |
  /objectives/*.md
  /source/**
