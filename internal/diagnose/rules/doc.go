// Package rules answers why: why the deletion of a topic is stuck, why a
// partition or a replica is unavailable, what waits for a broker, how leaders are
// spread, and what the controller has still to do. Each cause comes with what was
// seen (a znode, its version and content) and with the way to fix it. What the data
// does not show is listed as not known, never guessed.
//
// The same rules explain a ZooKeeper tree (OfCluster) and a controller's memory
// (OfMemory). For programs a cause also has a fixed word; most words come from the
// lists of tree files, the others are constants of this package.
//
// Explain is about one subject, Findings about the whole cluster. The package never elects:
// it asks engine.Preview who would be elected.
//
// Duties of the caller: the data must not change while Explain runs. With a Peek,
// Explain waits for ZooKeeper.
package rules
