// Package migrate is about the migration from ZooKeeper to KRaft. Check says what it would come
// to, before it is started. StatusOf says how far it is, and Back whether it can be taken back.
//
// The rules of Check follow what Kafka 3.9.2 does with each znode: its new controllers wait for the
// brokers, take over /controller, copy everything, write it all back, and keep both sides up to
// date while the brokers are restarted. Each fault has a stage, which is where it strikes, so
// the earliest one decides on the outcome.
//
// What is also wrong without a migration is detected by internal/diagnose/rules; Check only adds
// what it means for one (kinds.go).
//
// What the znodes don't show, it asks the brokers themselves, with internal/kafka/client.
//
// What the caller must do: give Check a file with all znodes, not only those that a controller
// reads. Close the Client with which brokers are asked.
package migrate
