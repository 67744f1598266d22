# Start with `make run` and `make test`. `make help` lists all targets.

export PATH := $(CURDIR)/node_modules/.bin:$(PATH)
# `npm test` sets these, and the tested command would conclude that npm has started it.
unexport npm_command npm_lifecycle_script
SHELL := /bin/bash
DATA ?= ./data
INSTALLED := node_modules/.package-lock.json
SOURCES := $(shell find common broker client operator console cli \( -name '*.ts' -o -name '*.tsx' -o -name '*.css' -o -name '*.svg' \) -not -name '*.test.ts' 2>/dev/null)

.PHONY: help build run cluster test test-all suite long shifted explore repeat test-costs coverage programs lint format generate golden helm-golden
.PHONY: release-check screenshots add-release bench bench-report image example-image deploy undeploy clean
.DEFAULT_GOAL := build

## help: prints this list
help:
	@awk -F': ' '/^## / { printf "%-14s %s\n", substr($$1, 4), substr($$0, length($$1) + 3) }' Makefile

$(INSTALLED): package-lock.json package.json
	npm ci --loglevel=error
	@touch $@

dist/caudal.js: $(INSTALLED) $(SOURCES) $(wildcard scripts/build*.ts scripts/licences/*) scripts/source-maps.ts
	node scripts/build.ts

## build: installs the packages and bundles the command; then run bin/caudal
build: dist/caudal.js

## run: starts a broker on 127.0.0.1:9092 and the console on 127.0.0.1:9080, with data in ./data
run: build
	@exec bin/caudal dev --data-dir $(DATA) --set caudal.topic.undelete.ms=86400000

## cluster: starts three brokers, with data and logs in ./data/cluster
cluster: build
	@exec bin/caudal dev --brokers 3 --data-dir $(DATA)/cluster

## test: runs the unit tests, and most claims in a short form; needs only make and Node
test: build
	node scripts/run-tests.ts quick

MAKE_TEST = $(MAKE) test

## test-all: runs lint and all tests except the extended suites, as CI does, and lists all failures at its end
test-all: build
	@totals=$$(mktemp); trap 'rm -f $$totals' EXIT; export TEST_TOTALS=$$totals; \
	$(MAKE) programs & node scripts/run-step.ts $(MAKE) lint; lint=$$?; wait; \
	node scripts/run-step.ts $(MAKE_TEST); quick=$$?; \
	node scripts/run-tests.ts rest && exit $$((lint | quick))

# The runner expands globs itself, so the shell must leave them alone.
RUN_SUITES = set -f; node scripts/run-tests.ts $(SUITES)

## suite: runs the tests of directories or files: SUITES="broker/log test/sim/crash"
suite: build
	$(RUN_SUITES)

## long: runs them as extended suites, SCALE times as long: SUITES=test/sim/storage SCALE=40 SEED=7
long: build
	export TEST_SCALE=$(or $(SCALE),1) $(if $(SEED),CAUDAL_SEED=$(SEED)); $(RUN_SUITES)

## release-check: runs the extended suite and the mutants, and writes the results into the manual: PARTS="tools clients"
release-check: build
	set -f; node scripts/release/check.ts $(PARTS); result=$$?; node scripts/reference-docs.ts && exit $$result

## shifted: runs the simulations with one more disk operation at each start and a slower network: TEST_DELAY_MS=1 SUITES=test/sim
shifted: SUITES ?= test/sim
shifted: build
	export TEST_DELAY_MS=$${TEST_DELAY_MS:-1} NODE_OPTIONS=--import=$(CURDIR)/test/support/shifted-timing.ts; $(RUN_SUITES)

## explore: simulates the plain cluster and then the whole product with new seeds, on all cores: MINUTES=60 SEED=7
explore: $(INSTALLED)
	@seed=$${SEED:-$$RANDOM$$RANDOM}; half=$$(awk "BEGIN { print $${MINUTES:-60} / 2 }"); \
	node test/sim/cluster/explore.ts --seed $$seed --minutes $$half; plain=$$?; \
	node test/sim/product/explore.ts $$seed $$half && exit $$plain

## repeat: runs an unstable test many times under CPU load: FILE=test/x.test.ts TIMES=50
repeat: build
	node scripts/repeat-test.ts $(FILE) --times $(or $(TIMES),20)

## test-costs: prints the test files and suites that have used the most CPU time
test-costs: $(INSTALLED)
	@node scripts/tests/costs.ts

## coverage: prints the lines of a directory that its unit tests and TESTS miss: FOLDER=broker/log/wal TESTS=a.test.ts
coverage: build
	node --test --experimental-test-coverage --test-coverage-exclude='**/*.test.ts' \
	  --test-coverage-include="$${FOLDER:?name a folder}/**" "$$FOLDER/**/!(*.long).test.ts" $(TESTS)

INSTALLERS := test/support/kubernetes/binaries.ts test/support/programs/s3/install.ts test/clients/old/install.ts \
  test/clients/mirror/move/install.ts test/clients/schemas/serializers/install.ts test/clients/arm/install.ts \
  test/support/kubernetes/traefik.ts test/support/programs/class-archive.ts test/support/programs/fake-gcs-server.ts \
  test/support/programs/azure/install.ts

## programs: installs the foreign programs of the tests, so that no test waits for a download
programs: $(INSTALLED)
	@for installer in $(INSTALLERS); do \
	  node $$installer >/dev/null || echo "$$installer has failed; the tests that need its programs say why"; \
	done

LINT_CHECKS := \
  'node scripts/generate-protocol.ts --check' \
  'node scripts/generate-crds.ts --check' \
  'node scripts/chart-files.ts --check' \
  'node scripts/reference-docs.ts --check' \
  'node bench/write-report.ts --check' \
  'tsc -p .' \
  'tsc -p console/web' \
  'tsc -p bin' \
  'oxlint --type-aware' \
  'biome format' \
  'node --test --test-reporter=dot test/rules/*.test.ts test/rules/docs/*.test.ts'

## lint: checks types, format, the house rules and the pages, and that generated files are up to date
lint: $(INSTALLED)
	@failed=(); for check in $(LINT_CHECKS); do echo "$$check"; $$check || failed+=("$$check"); done; \
	for check in "$${failed[@]}"; do echo "failed: $$check"; done; [ $${#failed[@]} = 0 ]

## format: formats the code
format: $(INSTALLED)
	biome format --write

## generate: generates the protocol codecs, the CRDs, and docs/reference
generate: $(INSTALLED)
	node scripts/generate-protocol.ts
	node scripts/generate-crds.ts
	node scripts/chart-files.ts
	node scripts/reference-docs.ts

## golden: records test vectors and answers anew, from Apache Kafka
golden: build
	node test/clients/golden/vectors.ts
	node test/clients/golden/old-vectors.ts
	node test/clients/golden/old-answers.ts
	node test/process/transactions/comparison/answers.ts
	node test/clients/access/comparison/answers.ts
	CAUDAL_WRITE_TABLE=1 node --test test/clients/{conformance,groups,traps}/*.long.test.ts

## helm-golden: renders the chart to test/kubernetes/helm/golden, after a change of a template
helm-golden: $(INSTALLED)
	node test/kubernetes/helm/write-golden.ts

## screenshots: takes the pictures in docs/images; ALL=directory also takes each page in each theme
screenshots: build
	node scripts/screenshots.ts $(ALL)

## add-release: lists what COMMIT offers; from then on, the tests hold all later code to it
add-release: $(INSTALLED)
	node test/process/releases/add-release.ts $(COMMIT)

## bench: compares Caudal with Apache Kafka; ROWS=10,14 PAIRS=3 for a part
bench: build
	node bench/main.ts

## bench-report: writes the stored results of the benchmark into the pages
bench-report: $(INSTALLED)
	node bench/write-report.ts

# Stops with a message if the program is missing.
need = @command -v $(1) >/dev/null || { echo "make $@ needs $(1). Install it, and put it in PATH." >&2; exit 1; }

## image: builds a container image with docker: TAG=caudal:dev
image: $(INSTALLED)
	$(call need,docker)
	node scripts/image.ts $${TAG:-caudal:dev}

## example-image: builds the image of the programs in examples/kubernetes and examples/tutorial
example-image: $(INSTALLED)
	$(call need,docker)
	rm -rf build/example && mkdir -p build/example
	cp examples/kubernetes/app/* build/example
	mkdir build/example/tutorial && cp examples/tutorial/*.ts build/example/tutorial
	npm query '#kafkajs, #@platformatic/kafka, #@platformatic/kafka *' \
	  | node -p 'JSON.parse(fs.readFileSync(0)).map(({ location }) => location).join("\n")' | tar -cf - -T - | tar -xf - -C build/example
	echo '{ "type": "module" }' > build/example/package.json
	docker build --tag $${TAG:-caudal-example:dev} build/example

NAMESPACE ?= caudal
RELEASE ?= caudal

## deploy: installs the chart with helm and the image TAG: NAMESPACE=caudal RELEASE=caudal VALUES="--set a=b"
deploy:
	$(call need,helm)
	tag=$${TAG:-caudal:dev}; helm upgrade --install $(RELEASE) helm/caudal \
	  --namespace $(NAMESPACE) --create-namespace --wait --timeout 5m \
	  --set-string image.repository=$${tag%:*} --set-string image.tag=$${tag##*:} $(VALUES)

## undeploy: uninstalls the chart; CRDs and resources with deletionPolicy Retain are kept
undeploy:
	$(call need,helm)
	helm uninstall $(RELEASE) --namespace $(NAMESPACE) --wait --ignore-not-found

## clean: deletes what the build has written
clean:
	rm -rf dist build
