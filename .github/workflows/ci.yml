name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "23 2 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 300 || 90 }}
    # tools/counterparts needs Debian. Tests create network namespaces and mounts, and expect orphans to be reaped.
    container:
      image: debian:12
      options: --privileged --init
    env:
      HEADGATE_COUNTERPARTS: /var/cache/counterparts
      LANG: C.UTF-8
    steps:
      - name: Install the tools that the base image lacks
        run: |
          apt-get update
          apt-get install -y --no-install-recommends binutils bzip2 ca-certificates curl git procps xz-utils
          git config --system --add safe.directory '*'
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v5
        if: github.event_name == 'schedule'
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - run: .ci/run ${{ github.event_name == 'schedule' && '--all' || '' }}
      - name: Keep the test reports and the versions of the counterparts
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: reports
          path: |
            **/surefire-reports/*.xml
            /var/cache/counterparts/versions.txt

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: docker build --build-arg TRAINING=5 --tag headgate .
      - name: Serve a request, with the AOT cache required
        run: |
          docker run --detach --env HEADGATE_OPTS=-XX:AOTMode=on --publish 127.0.0.1:8080:8080 headgate
          curl --fail --retry 30 --retry-all-errors --retry-delay 1 http://127.0.0.1:8080/hello
