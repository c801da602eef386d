// Package hosted lets a lab run on an external ZooKeeper, which may also serve a production
// cluster. The lab is confined to a Chroot, a new top-level znode with a random name. Every
// connection has a zkwatch.Gate that rejects writes outside the chroot.
//
// The caller must:
//   - Connect all the lab's clients through Chroot.Options or Chroot.DialBroker, which enforce the
//     connection limit.
//   - Close the Chroot and show any error to the user, because it includes the command that removes
//     the leftover znodes.
package hosted
