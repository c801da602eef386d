package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about brokers.
const (
	BrokerDown            Kind = "broker-down"
	BrokerZnodeUnparsable Kind = "broker-znode-unparsable"
	BrokerIDNotInteger    Kind = "broker-id-not-integer"
	BrokerZnodePersistent Kind = "broker-znode-persistent"
	DuplicateEndpoint     Kind = "duplicate-endpoint"
	ListenerMismatch      Kind = "listener-mismatch"
	BrokerWithoutReplicas Kind = "broker-without-replicas"
	BrokerInNoISR         Kind = "broker-in-no-isr"
	NoFollowerInSync      Kind = "no-follower-in-sync"
	BrokerIdle            Kind = "broker-idle"
	RackMissing           Kind = "rack-missing"
	LogDirFailureNotified Kind = "log-dir-failure-notification"
)

var brokerRules = []Rule{
	{
		Kind: BrokerDown, Severity: model.SeverityWarning, Needs: state.LiveBrokers,
		Means: "a broker that hosts replicas is not registered",
		Cluster: func(r *finder) {
			newIDs := r.newIDs()
			for _, id := range slices.DeleteFunc(r.downBrokers(), r.isZombie) {
				if where := r.runsElsewhere(id); where != "" {
					r.add(ofBroker(id), "%s", where)
					continue
				}
				f := r.add(ofBroker(id), "broker %d is down", id)
				if moves := r.onlyTargetOf(id); moves != nil {
					detailed(f, " or has never run: it appears only as the target in the reassignment of %s", NamePartitions(moves))
				} else if others := newIDs[id]; others != nil {
					detailed(f, " or came back with another id: its logs are on %s (see kstate why broker %d)", brokers(others), others[0])
				} else {
					detailed(f, "; it hosts %s", model.Plural(r.view.Hosts(id), "replica"))
				}
			}
		},
		Logged: func(r *finder, f *model.Frame) {
			for _, b := range f.Brokers {
				if b.State == model.BrokerDead {
					r.add(ofBroker(b.ID), "broker %d is down", b.ID)
				}
			}
		},
		Root: brokerAsRoot, Behind: anyHolding,
		Remedies: []Proposer{startItself, each((*adviser).awaitOwnController), replacedBroker, retireBrokers},
		Goal:     func(after *knownCluster, f *model.Finding) bool { return after.view.IsLive(*f.Broker) },
	},
	{
		Kind: BrokerZnodeUnparsable, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "a broker's registration can't be read", Many: "registrations cannot be read",
		Cluster: func(r *finder) {
			for _, bad := range r.undecodable(model.BrokerZnode) {
				id := model.ParsePath(bad.Path).Broker
				r.add(model.Finding{Path: bad.Path, Broker: &id}, "broker %d's registration cannot be read; the broker is registered and may be running", id)
			}
		},
		Root: brokerAsRoot, Since: sinceItsZnode,
		Explain: func(_ *explainer, _ *model.Finding, x *model.Cause) {
			x.Subject = "its registration cannot be read, and no other broker can become the controller while it is there"
			x.Holds = true
		},
		Remedies: []Proposer{each(func(adv *adviser, f *model.Finding) []Plan {
			return []Plan{correctRegistration(*f.Broker), adv.remove(f.Path)}
		})},
	},
	{
		Kind: BrokerIDNotInteger, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "a znode below `/brokers/ids` is not a broker id", Many: "registrations have no broker id",
		Cluster: func(r *finder) {
			for _, z := range r.kept().below[model.BrokerIDsPath] {
				if _, ok := model.ParseID(model.ChildName(z.Path)); !ok {
					r.add(ofZnode(z.Path), "%s is not a broker id: no controller can start until you delete it", z.Path)
				}
			}
		},
		Since:    sinceItsZnode,
		Remedies: []Proposer{removeItsZnode},
	},
	{
		Kind: BrokerZnodePersistent, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "a registration is not tied to a session, so it will remain after the broker stops", Many: "registrations are not tied to a session",
		Cluster: func(r *finder) {
			for _, z := range r.znodesOf(model.BrokerZnode) {
				if id := model.ParsePath(z.Path).Broker; z.Err == "" && z.Stat.EphemeralOwner == 0 {
					r.add(model.Finding{Path: z.Path, Broker: &id}, "broker %d's registration is not tied to a session and won't "+
						"expire", id)
				}
			}
		},
		Since: sinceItsZnode,
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			return then(stop(*f.Broker), adv.remove(f.Path), start(*f.Broker))
		}),
	},
	{
		Kind: DuplicateEndpoint, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers,
		Means: "two brokers have the same address", Many: "addresses are shared by several brokers",
		Cluster: func(r *finder) {
			at := map[string][]int32{}
			for _, b := range r.view.Brokers() {
				for _, e := range b.Endpoints {
					if address := fmt.Sprintf("%s:%d", e.Host, e.Port); !slices.Contains(at[address], b.ID) {
						at[address] = append(at[address], b.ID)
					}
				}
			}
			for _, address := range sorted(at) {
				if ids := at[address]; len(ids) > 1 {
					r.add(model.Finding{Brokers: ids, Endpoint: address}, "%s have the same address, %s", brokers(ids), address)
				}
			}
		},
		Advice: "give each of them its own address (advertised.listeners)",
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Subject, x.Holds, x.Evidence = f.Text+", so requests for one reach the other", true, nil
			for _, id := range f.Brokers {
				x.Evidence = append(x.Evidence, e.registration(id, e.view.Broker(id)))
			}
		},
	},
	{
		Kind: ListenerMismatch, Severity: model.SeverityError, Needs: state.LiveBrokers | state.Registrations,
		Means: "a broker is missing a listener that all the others have", Many: "brokers are missing a listener",
		Cluster: func(r *finder) {
			live, have := r.view.Brokers(), map[string][]int32{}
			for _, b := range live {
				for _, e := range b.Endpoints {
					if !slices.Contains(have[e.Listener], b.ID) {
						have[e.Listener] = append(have[e.Listener], b.ID)
					}
				}
			}
			for _, name := range sorted(have) {
				for _, b := range live {
					if len(have[name]) == len(live)-1 && len(b.Endpoints) > 0 && !slices.Contains(have[name], b.ID) {
						r.add(ofBroker(b.ID), "broker %d is missing listener %s, which all other brokers have", b.ID, name)
					}
				}
			}
		},
		Remedies: only(func(_ *adviser, f *model.Finding) Plan {
			return startByHand([]int32{*f.Broker}, "add the listener to broker %d's server.properties and restart it", *f.Broker)
		}),
	},
	{
		Kind: NoFollowerInSync, Severity: model.SeverityError, Needs: state.LiveBrokers | state.Registrations | state.States,
		Means: "no broker is in sync with any other, so all of them have the same problem",
		Cluster: func(r *finder) {
			if r.replication().nobodyInSync {
				r.add(model.Finding{Brokers: r.view.Live()}, "no broker is in sync with any other")
			}
		},
		Root: func(*model.Finding) string { return replicationRoot },
		Remedies: []Proposer{fixed(then(
			readLogs("look in a follower's server.log for a common cause: "+connectionFaults+" between all brokers", serverLog),
			byHand("if the log shows no cause, compare topic_id in ZooKeeper with partition.metadata in the log directories; the topics "+
				"may be newer than the brokers' data")))},
		Explain: func(e *explainer, _ *model.Finding, x *model.Cause) {
			x.Evidence = []model.Evidence{e.at(model.TopicsPath, "in every partition, only the leader is in sync", "")}
		},
	},
	{
		Kind: BrokerInNoISR, Severity: model.SeverityWarning, Needs: state.LiveBrokers | state.Registrations | state.States,
		Means: "a broker is up but out of sync with every leader on other brokers", Many: "brokers are not in sync with any other broker",
		Cluster: func(r *finder) {
			for _, id := range r.view.Live() {
				if seen := r.replication(); seen.behind[id] > 0 && !seen.synced[id] {
					n := seen.behind[id]
					how := "is up, but none of its follower replicas is in sync"
					if r.isStarting(id) && r.firstStall(id) == nil {
						how = "has just started and has not caught up yet"
					}
					detailed(r.add(ofBroker(id), "broker %d %s", id, how), "; %s %s behind", model.Plural(n, "replica"), is(n)).Because = cmp.Or(seen.root(), r.firstStall(id).root())
				}
			}
		},
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Subject, x.Holds = "it is not in sync with any other broker", true
			x.Evidence = append(x.Evidence, e.someStates(e.work(*f.Broker).lagging)...)
			e.addLagCause(x, *f.Broker, e.work(*f.Broker).lagging)
		},
		Remedies: []Proposer{each(func(adv *adviser, f *model.Finding) []Plan {
			_, remedies, all := adv.firstLagCause(*f.Broker, adv.work(*f.Broker).lagging)
			if all {
				return remedies
			}
			if adv.isStarting(*f.Broker) {
				return append(remedies, waitFor(*f.Broker))
			}
			await := waitFor(*f.Broker)
			if lagging := adv.work(*f.Broker).lagging; len(lagging) > 0 {
				await = adv.awaitFollowers(lagging[0], *f.Broker)
			}
			return slices.Concat(remedies, adv.suspectLeaderOf(*f.Broker), []Plan{await, adv.restartStalled(*f.Broker)})
		})},
	},
	{
		Kind: BrokerWithoutReplicas, Severity: model.SeverityInfo, Needs: state.LiveBrokers | state.TopicNames | state.Assignments,
		Means: "a broker has no replicas while brokers with replicas are down; it may have come back with another id",
		Many:  "brokers have no replicas while brokers with replicas are down",
		Cluster: func(r *finder) {
			for _, id := range r.idleBrokers() {
				if down := r.downBefore(id); len(down) > 0 {
					r.add(ofBroker(id), "broker %d has no replicas, and %s %s down: an old broker may have restarted with another id "+
						"(check meta.properties)", id, brokers(down), is(len(down)))
				}
			}
		},
		Remedies: []Proposer{each(func(adv *adviser, f *model.Finding) []Plan { return adv.restoreID(*f.Broker) })},
	},
	{
		Kind: BrokerIdle, Severity: model.SeverityInfo, Needs: state.LiveBrokers | state.TopicNames | state.Assignments,
		Means: "a broker has no replicas", Many: "brokers have no replicas",
		Cluster: func(r *finder) {
			for _, id := range r.idleBrokers() {
				if len(r.downBefore(id)) == 0 {
					r.add(ofBroker(id), "broker %d has no replicas: Kafka won't move existing partitions to it automatically", id)
				}
			}
		},
		Advice: "reassign partitions to it (kstate reassign)",
	},
	{
		Kind: RackMissing, Severity: model.SeverityInfo, Needs: state.LiveBrokers | state.Registrations,
		Means: "a broker has no rack but others do, so Kafka can't assign replicas for new topics", Many: "brokers have no rack, but others do",
		Cluster: func(r *finder) {
			live := r.view.Brokers()
			racks := slices.ContainsFunc(live, func(b model.Broker) bool { return b.Rack != "" })
			for _, b := range live {
				if racks && b.Rack == "" && !r.hasUnparsableRegistration(b.ID) {
					r.add(ofBroker(b.ID), "broker %d has no rack while other brokers do: Kafka won't create topics or partitions "+
						"unless you assign the replicas yourself", b.ID)
				}
			}
		},
		Remedies: only(func(_ *adviser, f *model.Finding) Plan {
			return startByHand([]int32{*f.Broker}, "set broker.rack on broker %d and restart it", *f.Broker)
		}),
	},
	{
		Kind: LogDirFailureNotified, Severity: model.SeverityWarning, Needs: state.Znodes,
		Means: "a broker reported a failed log directory, but the controller has not read the notification yet",
		Many:  "failed log directories were reported, but the controller has not read the notifications yet",
		Cluster: func(r *finder) {
			for _, n := range r.dirFailures() {
				r.add(model.Finding{Broker: &n.broker, Path: n.path, Because: logDirRoot(n.broker)}, "broker %d reported a failed log "+
					"directory, but the controller has not read the notification yet", n.broker)
			}
		},
		Since: sinceItsZnode,
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Subject = "it reported a failed log directory; the affected replicas are unknown"
			x.Evidence = []model.Evidence{e.at(f.Path, "an unread notification", "")}
		},
		Remedies: only(repairItsLogDir),
	},
}

func brokerAsRoot(f *model.Finding) string { return because(*f.Broker) }
