list:
	@sed -n 's/^\([a-z]*\): ## /make \1	/p' Makefile | expand -t 14
run: ## start kstate, on a cluster of its own
	go run ./cmd/kstate
test: ## run the tests (minutes; `go test ./ui` takes less than one)
	go test ./...
check: ## run every check that a change has to pass (half an hour; installs what is missing)
	bash .ci/run
golden: ## write the expected screens and the generated documents again; then read the diff
	go test ./ui ./model ./internal/tree ./internal/explain ./internal/whatif ./internal/migrate -update
	go test ./engine -run TestMirrors -update
	go test ./cmd/kstate -run TestTheReferenceIsUpToDate -update
real: ## run the tests with a real ZooKeeper and real Kafka brokers (needs Java and Maven)
	KSTATE_REAL=1 go test -count=1 -p=1 -timeout=40m -run='^TestReal' ./...
sim: ## play 100 random clusters with faults
	go run ./internal/testkit/sim/cmd

.PHONY: list run test check golden real sim
