// Package realkafka starts a real ZooKeeper and real Kafka brokers for tests, in
// ZooKeeper mode and on loopback. It runs the tour on them, a script of operator actions,
// and compares the results with recordings of Kafka's own controller. With a Quorum, a cluster
// can also be migrated to KRaft. A SecuredCluster has SASL or TLS, and a KDC gives it Kerberos.
//
// Only tests import it. It simulates nothing: the processes run the released jars, which
// Maven downloads into the user's cache directory.
//
// It imports go-zookeeper/zk and franz-go, but nothing from this module.
//
// Duties of the caller:
//   - Call Require first, and only in a file with the build tag "real", so that
//     a plain `go test ./...` needs neither Java nor minutes.
//   - Name such a test TestReal..., and a benchmark BenchmarkReal...: .ci/run
//     fails if one of them is skipped.
//   - Call the methods from the goroutine of the test: they end the test with
//     Fatalf when a process does not do what it should.
//   - Do not use t.Parallel: a broker takes 400 MB, and three of them starting
//     keep a small machine busy.
//
// At the end of a test, everything that it has started is killed. On Linux, the kernel
// does that if the test binary dies first. If the test has failed, its output contains
// the last lines of each process's log. KSTATE_KEEP_LOGS=DIR keeps the whole logs there.
package realkafka
