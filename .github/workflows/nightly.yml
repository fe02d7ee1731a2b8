name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - id: list
        shell: bash
        run: .ci/nightly list | jq -Rnr '"names=" + ([inputs] | tojson)' >>"$GITHUB_OUTPUT"

  job:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.list.outputs.names) }}
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with:
          # The compatibility checks build earlier commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/toolchains
      # Some jobs also install programs with micromamba.
      - uses: mamba-org/setup-micromamba@v2
      - name: Install GCC 16
        run: |
          micromamba create -y -q -p "$RUNNER_TEMP/gcc" -c conda-forge gcc=16
          echo "$RUNNER_TEMP/gcc/bin" >>"$GITHUB_PATH"
      - run: sudo apt-get update -q && sudo apt-get install -y -q --no-install-recommends nftables nginx haproxy
      # These repository variables are the addresses of executables. Without them, the jobs that need one end as incomplete.
      - name: Download dtm and r-nacos
        run: |
          for name in DTM RNACOS; do
            url=${name}_URL
            [ -n "${!url}" ] || continue
            curl -fsSL "${!url}" -o "$RUNNER_TEMP/$name"
            chmod +x "$RUNNER_TEMP/$name"
            echo "HOLDFAST_TEST_$name=$RUNNER_TEMP/$name" >>"$GITHUB_ENV"
          done
        env:
          DTM_URL: ${{ vars.DTM_URL }}
          RNACOS_URL: ${{ vars.RNACOS_URL }}
      # Tests with network namespaces and small disks require root.
      - run: sudo --preserve-env=JAVA_HOME,HOLDFAST_TEST_DTM,HOLDFAST_TEST_RNACOS env "PATH=$PATH" .ci/nightly "$JOB"
        env:
          JOB: ${{ matrix.name }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: nightly-${{ matrix.name }}
          path: target/nightly
