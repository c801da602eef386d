// Package hosted gives a lab a place on somebody else's ZooKeeper, which may also hold a production cluster. The place
// is one new znode at the root, with a random name. Every connection has a zkwatch.Gate that refuses writes outside it.
//
// Duties of the caller:
//   - Connect every client of the lab with Chroot.Options or Chroot.DialBroker, which count the connections.
//   - Close the Chroot, and show its error: it has the command that removes what is left.
package hosted
