# Start with `make run` and `make test`. CI runs `make test-all`.

export PATH := $(CURDIR)/node_modules/.bin:$(PATH)
SHELL := /bin/bash
DATA ?= ./data
INSTALLED := node_modules/.package-lock.json
SOURCES := $(shell find common broker client operator console cli \( -name '*.ts' -o -name '*.tsx' -o -name '*.css' -o -name '*.svg' \) -not -name '*.test.ts' 2>/dev/null)

.PHONY: add-release flink partitions faults folds worlds hours run cluster test test-rest test-all repeat kubernetes e2e e2e-all suite build lint format generate bench bench-report bench-smoke fuzz chaos chaos-cluster cuts conformance conformance-cluster conformance-security logins golden helm-golden image example-image test-image deploy undeploy clean
.DEFAULT_GOAL := build

$(INSTALLED): package-lock.json package.json
	npm ci --loglevel=error
	@touch $@

dist/caudal.js: $(INSTALLED) $(SOURCES) scripts/build.ts scripts/build-console.ts
	node scripts/build.ts

## build: installs the packages and bundles the command; then run bin/caudal
build: dist/caudal.js

## run: starts a broker on 127.0.0.1:9092, with the admin endpoint on 127.0.0.1:9644, the console on 127.0.0.1:9080 and its data in ./data
run: build
	@exec bin/caudal dev --data-dir $(DATA) --set caudal.topic.undelete.ms=86400000

## cluster: starts three brokers on this machine, with their data and logs in ./data/cluster; prints commands to try
cluster: build
	@exec bin/caudal dev --brokers 3 --data-dir $(DATA)/cluster

## test: tests all claims of docs/internals/claims.md that need no Kubernetes, in a short form
test: lint build
	node scripts/run-tests.ts quick

## test-rest: the tests that `make test` does not run; of the rotating suites a third, or all with TEST_ROTATION=off
test-rest: build kubernetes s3-servers old-programs mirror-programs serializers
	node scripts/run-tests.ts rest

## test-all: runs test and test-rest, as CI does; the last line has the totals of both parts
test-all:
	@totals=$$(mktemp); trap 'rm -f $$totals' EXIT; export TEST_TOTALS=$$totals; $(MAKE) test && $(MAKE) test-rest

## kubernetes: installs the Kubernetes programs for the tests into the cache, before any test timeout starts
kubernetes: $(INSTALLED)
	@node test/support/kubernetes/binaries.ts >/dev/null || echo "the Kubernetes programs could not be installed; the tests that need them are skipped with the reason"

.PHONY: s3-servers
## s3-servers: installs SeaweedFS and Garage for the tests into the cache, before any test timeout starts
s3-servers: $(INSTALLED)
	@node test/support/programs/s3/install.ts || echo "the S3 servers could not be installed; the tests that need them say why"

.PHONY: serializers
## serializers: installs the serializers for JavaScript, Python and Go, and buf, into the cache, before any test timeout starts
serializers: $(INSTALLED)
	@node test/clients/schemas/serializers/install.ts || echo "some serializers could not be installed; the tests that need them say why"

.PHONY: old-programs mirror-programs old-clients-on-kafka
## old-programs: installs old clients, Telegraf, Burrow and old versions of Kafka into the cache, before any test timeout starts
old-programs: $(INSTALLED)
	@node test/clients/old/install.ts || echo "some old programs could not be installed; the tests that need them say why"

## mirror-programs: installs the brokers, clients and applications of the mirror's tests into the cache, before any test timeout starts
mirror-programs: old-programs
	@node test/clients/mirror/move/install.ts || echo "some programs of the mirror's tests could not be installed; the tests that need them say why"

## old-clients-on-kafka: runs the tests of old clients against Apache Kafka 3.9.1, which must give the same results
old-clients-on-kafka: old-programs
	CAUDAL_PEER=kafka node --test --test-concurrency=1 test/clients/old/*.test.ts

## e2e: end-to-end tests on Kubernetes: the chart, the examples, the documented commands, and faults under load. For another cluster:
## KUBECONFIG=... IMAGE=repository:tag EXAMPLE_IMAGE=repository:tag
OTHER_CLUSTER = $(if $(filter command line,$(origin KUBECONFIG)),CAUDAL_E2E_KUBECONFIG=$(abspath $(KUBECONFIG)) CAUDAL_E2E_IMAGE=$(IMAGE) CAUDAL_E2E_EXAMPLE_IMAGE=$(EXAMPLE_IMAGE))
e2e: build $(if $(OTHER_CLUSTER),,kubernetes s3-servers)
	$(OTHER_CLUSTER) node scripts/run-tests.ts e2e

## e2e-all: the same with all examples, then all faults with one and with three brokers, and 50 random orders of creation, scaling and deletion
e2e-all:
	CAUDAL_E2E_ALL=1 $(MAKE) e2e
	$(OTHER_CLUSTER) node --test --test-concurrency=1 test/kubernetes/e2e/long/*.ts
	CAUDAL_SEEDS=50 node --test test/kubernetes/operator/any-order.test.ts
	CAUDAL_E2E_ALL=1 node --test --test-name-pattern='a burst' test/kubernetes/operator/consumer-group-live.test.ts

## suite: runs some suites, such as `make suite SUITES="unit crash"`
suite: build
	node scripts/run-tests.ts $(SUITES)

## repeat: runs an unstable test file many times under CPU load: `make repeat FILE=test/x.test.ts TIMES=50`
repeat: build
	node scripts/repeat-test.ts $(FILE) --times $(or $(TIMES),20)

## lint: checks types, lint rules and format, and that generated code and pages are up to date
lint: $(INSTALLED)
	node scripts/generate-protocol.ts --check
	node scripts/generate-crds.ts --check
	node scripts/chart-files.ts --check
	node scripts/reference-docs.ts --check
	node bench/write-report.ts --check
	tsc -p .
	tsc -p console/web
	oxlint --type-aware
	biome format

format: $(INSTALLED)
	biome format --write

## generate: generates the protocol codecs, crds/, the schemas in the chart, and docs/reference/
generate: $(INSTALLED)
	node scripts/generate-protocol.ts
	node scripts/generate-crds.ts
	node scripts/chart-files.ts
	node scripts/reference-docs.ts

## golden: generates the test vectors in test/clients/golden with Kafka's Java classes, and records its answers on transactions, access rules and old versions
golden: $(INSTALLED)
	node test/clients/golden/vectors.ts
	node test/clients/golden/old-vectors.ts
	node test/clients/golden/old-answers.ts
	node test/process/transactions/comparison/answers.ts
	node test/clients/access/comparison/answers.ts

## add-release: lists everything that COMMIT (default HEAD) offers; from then on, test/process/releases holds all later code to it
add-release: $(INSTALLED)
	node test/process/releases/add-release.ts $(COMMIT)

## helm-golden: renders the chart to test/kubernetes/helm/golden, after a change of a template
helm-golden: $(INSTALLED)
	node test/kubernetes/helm/write-golden.ts

## conformance: runs all group scenarios with all clients, and writes the table in docs/develop/clients.md
conformance: build
	CAUDAL_SCENARIO=. CAUDAL_WRITE_TABLE=1 node --test test/clients/conformance/matrix.test.ts

## conformance-cluster: runs them on three brokers, while one at a time is killed
conformance-cluster: build
	CAUDAL_SCENARIO=. node --test test/clients/conformance/cluster-matrix.test.ts

## conformance-security: connects each client by TLS, mutual TLS and each SASL mechanism
conformance-security: build
	CAUDAL_TITLES=. node --test test/clients/conformance/security.test.ts

## logins: sends 300,000 damaged logins, and measures the latency of a client beside 10,000 failing logins a minute
logins: build
	CAUDAL_LOGINS=300000 node --test test/sim/sasl/before-login.test.ts
	node --test test/process/sasl/failing-logins.ts

## partitions: five real clients use a topic that grows and folds, while a broker is killed in each phase; then under load, and the control run without order
partitions: build
	CAUDAL_PARTITIONS=full node --test test/clients/cluster/partition-count.test.ts
	CAUDAL_PARTITIONS=load node --test test/clients/cluster/partition-count.test.ts
	CAUDAL_PARTITIONS=bestEffort node --test test/clients/cluster/partition-count.test.ts

.PHONY: queues
## queues: Java workers of share groups at full size: broker kills, 100 failing records among 100,000, and order per key with 50 workers
queues: build
	CAUDAL_QUEUES=full node --test test/clients/share/cluster.test.ts

.PHONY: installs variants
## variants: also runs the variants that CI leaves out: each test runner with each client, Kafka Streams with both guarantees, all modes
## of Testcontainers, all compose files, builds without a native package, each page of the console beside a hanging broker,
## restarts under each group client, and all quick rows of the benchmark
variants: test-image bench-smoke
	TEST_VARIANTS=all node scripts/run-tests.ts test/clients/testing/runners.test.ts test/clients/ecosystem/streams.test.ts \
	  test/clients/console/outage.test.ts test/clients/groups/real-clients.test.ts

## installs: tests `npm install -g` from git and from the tarball, and the package on Node 24.12 and Node 12
installs: build
	node --test test/process/package/long-installs.ts

.PHONY: mirrors registry
## mirrors: moves real programs from Apache Kafka to Caudal under load and kills, and reads a mirror with all clients
mirrors: build mirror-programs
	node --test --test-concurrency=1 test/clients/mirror/*.long.ts

## registry: tests Avro, Protobuf and JSON Schema with Apicurio Registry and Confluent's serializers, and compares the rules for Avro with Java's and those for Protobuf with buf's
registry: build
	node --test test/clients/schemas/apicurio.ts
	CAUDAL_SCHEMAS=500 CAUDAL_SEED=$${SEED:-$$RANDOM} node --test test/clients/schemas/buf.test.ts
	CAUDAL_CASES=40000 CAUDAL_SEED=$${SEED:-$$RANDOM} node --test test/clients/schemas/avro/java.test.ts

.PHONY: screenshots
## screenshots: takes the pictures in docs/images, from the data of `caudal dev --demo`; ALL=folder also takes each page in each theme
screenshots: build
	node scripts/screenshots.ts $(ALL)

.PHONY: keycloak
## keycloak: tests the console's sign-in, the rights of a group and `caudal login` against Keycloak from Maven Central
keycloak: build
	node --test test/clients/console/keycloak.ts

## flink: tests the exactly-once sink of Apache Flink
flink: build
	node --test test/clients/ecosystem/flink/sink.ts

## bench: compares Caudal with Apache Kafka, and writes the figures into the pages; ROWS=1,5,9 PAIRS=3 for a part
bench: build
	node bench/main.ts

## bench-report: writes the figures of the README, docs/operate/performance.md, its charts and docs/internals/benchmarks.md from the stored results
bench-report: $(INSTALLED)
	node bench/write-report.ts

bench-smoke: build
	TEST_VARIANTS=all node --test bench/smoke.test.ts

## fuzz: sends five million invalid frames, two million invalid message sets, damaged schemas, and the largest arrays in the oldest and the latest version of each API
fuzz: build
	CAUDAL_FRAMES=5000000 CAUDAL_SEED=$${SEED:-$$RANDOM} node --test common/protocol/decode-fuzz.test.ts
	CAUDAL_FRAMES=2000000 CAUDAL_SEED=$${SEED:-$$RANDOM} node --test common/protocol/old-formats/convert-up.test.ts
	CAUDAL_CASES=300000 CAUDAL_SEED=$${SEED:-$$RANDOM} node --test common/schemas/avro/fuzz.test.ts common/schemas/json/random.test.ts
	CAUDAL_SCHEMAS=50000 CAUDAL_SEED=$${SEED:-$$RANDOM} node --test common/schemas/protobuf/fuzz.test.ts
	CAUDAL_FRAMES=5000000 node --test test/process/hostile/frames.test.ts
	TEST_VARIANTS=all node --test test/process/hostile/endless-arrays.test.ts

## chaos: kills a broker 300 times while real clients use it, and runs chaos-cluster
chaos: chaos-cluster
	CAUDAL_ROUNDS=2 node --test test/clients/cluster/faults.test.ts
	CAUDAL_KILLS=300 node --test test/clients/chaos/kill.test.ts
	CAUDAL_KILLS=50 node --test test/clients/groups/kill.test.ts
	CAUDAL_KILLS=10 node --test test/clients/transactions/exactly-once.test.ts
	CAUDAL_RECOVERY_MB=2048 node --test test/process/chaos/recovery.test.ts
	CAUDAL_MINUTES=30 node --test test/clients/cluster/transaction-chain.test.ts
	CAUDAL_RECORDS=100000 node --test test/clients/cluster/franz-go.test.ts

## chaos-cluster: causes faults of the network, processes and disks of 3 and 5 brokers; MINUTES=120 repeats that for two hours
chaos-cluster: build
	for ((run = 0; run < 2 || SECONDS < 60 * $${MINUTES:-0}; run++)); do \
		CAUDAL_BROKERS=$$((3 + run % 2 * 2)) CAUDAL_ROUNDS=2 node --test test/clients/cluster/network-faults.test.ts || exit; \
	done

## cuts: tests 16,000 power cuts on the simulated disk, and more seeds of the write-ahead log and of compaction
cuts: $(INSTALLED)
	CAUDAL_CUTS=16000 CAUDAL_SEED=$${SEED:-1} node --test test/sim/crash/store-crash.test.ts
	CAUDAL_WAL_SEEDS=20 CAUDAL_HISTORIES=300 CAUDAL_SEED=$${SEED:-1} node --test test/sim/log/{wal-power-cuts,compaction-histories}.test.ts

## worlds: runs 1,000 simulations of brokers, clusters and clients, and of the metadata quorum, 300 of the whole product, and 100 of replication and of
## undelete, with random faults
worlds: $(INSTALLED)
	CAUDAL_SEEDS=1000 CAUDAL_SEED=$${SEED:-1} node --test test/sim/{brokers/brokers,cluster/cluster,cluster/compaction,quorum/quorum,raft/raft,broker-life/broker-life,formation/formation}.test.ts
	GROUP_RUNS=20000 node --test test/sim/groups/groups.test.ts
	CAUDAL_SEEDS=300 CAUDAL_SEED=$${SEED:-1} node --test test/sim/product/product.test.ts
	CAUDAL_SEEDS=100 CAUDAL_SEED=$${SEED:-1} node --test test/sim/{replication/replication,undelete/undelete}.test.ts
	CAUDAL_TIERED=1 CAUDAL_SEEDS=30 CAUDAL_SEED=$${SEED:-1} node --test test/sim/fold/fold.test.ts

.PHONY: explore
## explore: simulates the whole product with new seeds for an hour, MINUTES=n for others, and goes on after a failure; the first seed is SEED
explore: $(INSTALLED)
	node test/sim/product/explore.ts $${SEED:-$$RANDOM$$RANDOM} $${MINUTES:-60}

.PHONY: hunts
## hunts: plants all bugs in all simulations
hunts: $(INSTALLED)
	CAUDAL_MUTANTS=1000 node --test 'test/sim/**/mutants.test.ts'

## folds: simulates 300 topics that lose partitions under random faults, and plants all bugs of folds; the first seed is SEED
folds: $(INSTALLED)
	CAUDAL_SEEDS=300 CAUDAL_SEED=$${SEED:-1} node --test test/sim/fold/fold.test.ts
	CAUDAL_SEEDS=20 CAUDAL_SEED=$${SEED:-1} node --test test/sim/fold/stories.test.ts
	CAUDAL_MUTANTS=1000 node --test test/sim/fold/mutants.test.ts

## hours: simulates 100 hours of clusters with random faults, HOURS=n for others; the first seed is SEED
hours: $(INSTALLED)
	first=$${SEED:-1}; seq $$first $$((first + $${HOURS:-100} - 1)) | \
	  xargs -P "$$(nproc)" -I{} env CAUDAL_SEED={} node --max-semi-space-size=32 test/sim/cluster/hour.ts

## faults: tests the operator with 200,000 faults of API server, network and processes
faults: $(INSTALLED)
	CAUDAL_FAULTS=200000 CAUDAL_SEED=$${SEED:-1} node --test test/sim/operator/faulty/faults.test.ts
	CAUDAL_SEEDS=200 node --test test/sim/operator/broker-cluster.test.ts

## image: builds a container image
image: $(INSTALLED)
	node test/support/programs/images.ts node scripts/image.ts $${TAG:-caudal:dev}

## example-image: builds the image of the producers and the consumers in examples/kubernetes and examples/tutorial
example-image: $(INSTALLED)
	rm -rf build/example && mkdir -p build/example
	cp examples/kubernetes/app/* build/example
	mkdir build/example/tutorial && cp examples/tutorial/*.ts build/example/tutorial
	npm query '#kafkajs, #@platformatic/kafka, #@platformatic/kafka *' \
	  | node -p 'JSON.parse(fs.readFileSync(0)).map(({ location }) => location).join("\n")' | tar -cf - -T - | tar -xf - -C build/example
	echo '{ "type": "module" }' > build/example/package.json
	node test/support/programs/images.ts docker build --tag $${TAG:-caudal-example:dev} build/example

# Uses kubectl and helm of this machine, or else those of the tests.
KUBE_TOOLS = PATH="$$PATH:$$(node test/support/kubernetes/tools.ts)"
NAMESPACE ?= caudal
RELEASE ?= caudal

## deploy: installs the chart with the image of `make image` (TAG) in the current cluster; NAMESPACE, RELEASE, VALUES="--set a=b"
deploy: $(INSTALLED)
	tag=$${TAG:-caudal:dev}; $(KUBE_TOOLS) helm upgrade --install $(RELEASE) helm/caudal \
	  --namespace $(NAMESPACE) --create-namespace --wait --timeout 5m \
	  --set-string image.repository=$${tag%:*} --set-string image.tag=$${tag##*:} $(VALUES)

## undeploy: uninstalls the chart; CRDs and resources with deletionPolicy Retain are kept
undeploy: $(INSTALLED)
	$(KUBE_TOOLS) helm uninstall $(RELEASE) --namespace $(NAMESPACE) --wait --ignore-not-found

## test-image: runs the image by itself, under the Kafka modules of Testcontainers, and in compose files for Kafka's images
test-image: $(INSTALLED)
	TEST_VARIANTS=all node --test --test-concurrency=1 test/clients/image/*.test.ts

clean:
	rm -rf dist build
