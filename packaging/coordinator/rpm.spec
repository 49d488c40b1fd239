Requires: (java-17-openjdk-headless or java-21-openjdk-headless or java-25-openjdk-headless)
Requires(post): shadow-utils
