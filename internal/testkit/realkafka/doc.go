// Package realkafka starts a real ZooKeeper and real ZooKeeper-mode Kafka brokers on the loopback
// interface for tests. It can run the tour, a fixed script of operator actions, and compare the
// results with recordings of Kafka's own controller. A Quorum allows a cluster to be migrated to
// KRaft. A SecuredCluster uses SASL or TLS, and a KDC adds Kerberos.
//
// Nothing is simulated. The processes run the released jars, which Maven downloads into the user's
// cache directory.
//
// The package is used only by tests. It imports libraries, but nothing from this module.
//
// Callers must follow these rules:
//   - Call Require first, and only from a file with the build tag "real", so that a plain `go test
//     ./...` stays fast and doesn't need Java.
//   - Name tests TestReal... and benchmarks BenchmarkReal..., so that .ci/run fails if one of them
//     is skipped.
//   - Call methods from the test's goroutine, because they call Fatalf when a process misbehaves.
//   - Don't use t.Parallel, because each broker takes 400 MB and starting three of them saturates a
//     small machine.
//
// All the processes that a test started are killed when it ends. On Linux, the kernel kills them if
// the test binary dies first. A failed test's output includes the last lines of each process's log.
// Set KSTATE_KEEP_LOGS=DIR to keep the complete logs in DIR.
package realkafka
