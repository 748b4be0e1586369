# Start with `make demo` or `make test`. Both install what they need.
.DEFAULT_GOAL := help
SHELL := /bin/sh
PY := .venv/bin/python
CLEAN := .make/clean-env
PACKAGES := $(wildcard platform/*/src services/*/src) slo/src synthetics/src dashboards/src
# The Python scripts have no suffix, so ruff needs their names.
SCRIPTS := $(shell grep -ls '^.!/usr/bin/env python' .make/*)
SOURCES := platform slo synthetics dashboards services tests benchmarks $(SCRIPTS)
ARGS ?=
BROWSER := SIGHTLINE_CHROMIUM="$$(cat .tools/chromium)"
# Prefer the programs of `make tools` to the system's.
export PATH := $(CURDIR)/.tools/bin:$(PATH)
# Without cached bytecode, every process that a test starts compiles its imports again.
unexport PYTHONDONTWRITEBYTECODE
# One worker for each core. A file's tests stay in one worker, and a folder's files together, so fixtures are built once.
PARALLEL := -n 2 --dist loadfile --no-loadscope-reorder
QUICK := -m pytest -m "not slow" --hypothesis-profile quick -q -rsfE

.PHONY: help demo test test-all pytest test-slow test-long test-platform test-platform-next test-signing test-signing-short test-release test-kubernetes test-containers test-promtool test-isolated test-lowest test-python-3.15 lint format docs pictures types install browser tools lock update bench images release compose-test clean

help: # list the main targets: those whose comment starts with a double hash
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "  make %-10s %s\n", $$1, $$2}' Makefile

demo: install browser ## run the shop, break it, and show the alert and its cause (ARGS="--no-quick", "--telemetry otel", …)
	@$(BROWSER) $(CLEAN) .venv/bin/sightline demo $(ARGS)

test: install ## the quick tests of every area (ARGS=tests/slo)
	@$(CLEAN) $(if $(ARGS),$(PY) $(QUICK) $(PARALLEL) $(ARGS),.make/test $(PY) $(QUICK))

test-all: install browser ## all tests, with real servers: hours (AREA=vault runs one area; COSTLY=1 only the costly tests; RESUME=1 goes on)
	@$(CLEAN) .make/test-all $(if $(RESUME),--resume) $(if $(COSTLY),--costly) $(AREA)

pytest: install browser # one step of .ci/run or test-all; pytest exits with 5 if no test has the MARKERS
	@$(BROWSER) $(if $(OFFLINE),.make/offline) $(CLEAN) $(PY) -m pytest -m "$(MARKERS)" -q -rsfE --durations=10 $(ARGS) \
		$(if $(MAY_BE_EMPTY),|| [ $$? -eq 5 ])

test-slow: install browser # the slow and the end-to-end tests
	@$(BROWSER) $(CLEAN) $(PY) -m pytest -m "slow and not long and not e2e and not real_servers" -n 2 -q -rs --durations=10 $(ARGS)
	@$(BROWSER) $(CLEAN) $(PY) -m pytest -m "e2e and not (real_servers or long)" -q -rs --durations=10 $(ARGS)

test-long: install browser # the long forms of slow tests (minutes each)
	@$(BROWSER) $(CLEAN) $(PY) -m pytest -m "long" -n 2 -q -rs --durations=10 $(ARGS)

test-platform: install # against real servers (Vault, kube-apiserver, helm, …), after `make tools`
	@$(CLEAN) $(PY) -m pytest -m "real_servers and not long" --ignore tests/signing -q -rs --durations=10 $(ARGS)

test-platform-next: install # the tests of Vault against the newer Vault of `make tools`
	@test -x .tools/bin/vault-next || { echo "no vault-next: run make tools, with micromamba on the PATH" >&2; exit 2; }
	@SIGHTLINE_VAULT="$(CURDIR)/.tools/bin/vault-next" $(CLEAN) $(PY) -m pytest -m real_servers -q -rs $(or $(ARGS),tests/vault)

test-signing: install # all tests of signing: a private Sigstore, Vault, KMS and Kyverno, with no network but loopback
	@.make/tools
	@.make/offline $(CLEAN) $(PY) -m pytest -q -rs --durations=10 $(or $(ARGS),tests/signing)

test-signing-short: install # the short signing tests with real servers, after `make tools`
	@.make/offline $(CLEAN) $(PY) -m pytest -m "real_servers and not long" -q -rs --durations=10 $(or $(ARGS),tests/signing)

test-release: install # build the release twice, then sign, verify and install it (root, Docker, minutes)
	@$(CLEAN) $(PY) -m pytest tests/signing/release -m long -q -rs $(ARGS)

test-kubernetes: install # install Vault, and judge releases, in a Kubernetes with real kubelets (root, minutes; see docs/development/testing.md)
	@$(CLEAN) $(PY) -m pytest tests/vault/kubernetes/test_installation.py tests/eks/releases/test_real_pods.py -q -rs --durations=10 $(ARGS)

test-containers: install # PostgreSQL, Redis, Datadog's test agent and a collector in containers (needs Docker)
	@$(CLEAN) .make/test-containers $(ARGS)

test-promtool: install # every exported test of the shop's SLOs, by promtool 3 (minutes)
	@.make/tools prometheus
	@$(CLEAN) .venv/bin/sightline slo test slo/specs/shop --promtool $(ARGS)

test-isolated: install browser # the tests of each extra in an environment with only that extra
	@$(BROWSER) $(CLEAN) $(PY) .make/isolated $(ARGS)

test-lowest: install # telemetry, the backend and the plugin with the lowest versions that pyproject.toml allows (ARGS=--short)
	@$(CLEAN) $(PY) .make/lowest $(ARGS)

test-python-3.15: install # the quick tests on Python 3.15, in an environment of their own
	@PYTHON=python3.15 .make/python .run/python-3.15
	@$(CLEAN) .make/test .run/python-3.15/bin/python $(QUICK)

lint: install ## ruff, mypy, import-linter, deptry, and Biome for the console
	@.venv/bin/ruff format --check --quiet $(SOURCES) || { echo "run: make format" >&2; exit 1; }
	@.venv/bin/ruff check --quiet $(SOURCES)
	@$(PY) .make/console lint
	@.venv/bin/lint-imports --no-cache
	@.venv/bin/deptry --no-ansi $(PACKAGES)
	@$(MAKE) --no-print-directory types

types: install # mypy, strict, on the source
	@.venv/bin/mypy --num-workers 2 --no-error-summary $(PACKAGES)

format: install ## format the code, and apply the fixes of ruff and Biome
	@.venv/bin/ruff format --quiet $(SOURCES)
	@.venv/bin/ruff check --fix --quiet $(SOURCES)
	@$(PY) .make/console format

docs: install ## build the manual as a site, strictly (ARGS=serve shows it)
	@$(PY) .make/docs $(ARGS)

pictures: install browser # take the manual's pictures from the demo (five minutes)
	@$(BROWSER) $(CLEAN) $(PY) .make/pictures

install: .venv/.installed # create the virtual environment, and rebuild the console if its source has changed
	@$(PY) .make/console

.venv/.installed: requirements.lock pyproject.toml .make/python
	@.make/python
	@touch $@

browser: install # find or install a Chromium
	@mkdir -p .tools && .make/browser > .tools/chromium

tools: ## install the servers and checkers that tests use (ARGS="vault helm", or ARGS=--ci for those of .ci/run)
	@.make/tools $(ARGS)

lock: install # upgrade the locked dependencies
	@.make/lock --upgrade

update: install browser # rewrite the golden files; those of extended tests only with ARGS (ARGS=tests/eks)
	@SIGHTLINE_UPDATE_GOLDEN=1 $(BROWSER) $(CLEAN) $(PY) -m pytest -q -m "not (e2e or real_servers$(if $(ARGS),, or extended))" $(ARGS)

bench: install ## the benchmarks, one table each
	@for each in benchmarks/[a-z]*.py; do echo "== $$each"; $(CLEAN) $(PY) $$each || exit 1; done

images: # build the container images (ARGS="vault-helper --registry registry.example.com/team --push", or --help)
	@.make/images $(ARGS)

release: install # build the release of this commit in dist/ (ARGS="build", "sbom", "sign", or --help)
	@$(CLEAN) $(PY) .make/release $(ARGS)

compose-test: install browser # start the shop in containers, restart its backend, and break it in a browser (needs Docker)
	@$(BROWSER) $(CLEAN) .make/compose-test

clean: ## remove what make built
	@rm -rf .venv .tools .run platform/local/console/node_modules
