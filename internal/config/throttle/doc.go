// Package throttle works out the config changes that set and remove a reassignment's throttle. It reads and
// writes nothing itself.
//
// A replication throttle takes two configs: a topic's lists the throttled replicas, and a broker's sets the
// rate. Both exist once for leaders and once for followers. For example:
//
//	topic orders: follower.replication.throttled.replicas=0:3
//	broker 3:     follower.replication.throttled.rate=1000000
//
// The changes are those of kafka-reassign-partitions, so that either tool can remove the other's throttle. They
// differ where somebody may have set a throttle on purpose: a reassignment neither replaces nor removes a "*",
// and the rates stay for as long as any topic lists a replica.
package throttle
