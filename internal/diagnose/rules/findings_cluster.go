package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// controller looks at who the controller is, and whether it works.
func (a *audit) controller() {
	for _, x := range a.c.controllerCauses() {
		f := model.Finding{}
		switch x.What {
		case "controller-not-registered", "controller-not-draining":
			id := a.s.Controller().ID
			f.Broker = &id
		case "no-controller":
		default:
			f.Path = x.Evidence[0].Path
		}
		a.say(x.What, f, "%s", x.Subject)
	}
	for _, x := range a.c.migration() {
		a.say(x.What, model.Finding{Path: model.MigrationPath}, "%s", x.Subject)
	}
	if a.c.dualWrite() {
		for i := range a.list {
			a.list[i].Severity = model.SeverityInfo // a migration that goes well
		}
	}
	if a.c.epochMissing() {
		a.say("controller-epoch-missing", model.Finding{Path: model.ControllerEpochPath}, epochMissing)
	}
}

// brokers looks at the brokers that are up, and at those that should be.
func (a *audit) brokers() {
	live := a.v.Brokers()
	var missing []int32
	for _, id := range a.v.Assigned() {
		if id >= 0 && !a.v.IsLiveOrShuttingDown(id) && !a.c.illegible(id) {
			missing = append(missing, id)
			a.say("broker-down", model.Finding{Broker: &id}, "broker %d is down; it has %s", id, model.Plural(a.v.Hosts(id), "replica"))
		}
	}
	at := map[string][]int32{}
	listeners := map[string]int{}
	racks := 0
	for i := range live {
		b := &live[i]
		names := map[string]bool{}
		for _, e := range b.Endpoints {
			address := fmt.Sprintf("%s:%d", e.Host, e.Port)
			if !slices.Contains(at[address], b.ID) {
				at[address] = append(at[address], b.ID)
			}
			names[e.Listener] = true
		}
		for name := range names {
			listeners[name]++
		}
		if b.Rack != "" {
			racks++
		}
		switch {
		case a.v.Hosts(b.ID) > 0 || a.v.TopicCount == 0:
		case len(missing) > 0:
			if len(missing) == 1 {
				a.fix["broker-without-replicas"] = advise(fmt.Sprintf("if it is the same machine, start it again with broker.id=%d", missing[0]))
			}
			a.say("broker-without-replicas", model.Finding{Broker: &b.ID}, "broker %d has no replicas, and %s down: did it come back with another id?", b.ID, areBrokers(missing))
		default:
			a.fix["broker-idle"] = advise("reassign partitions to it (kstate reassign)")
			a.say("broker-idle", model.Finding{Broker: &b.ID}, "broker %d has no replicas: Kafka moves no existing partitions to it", b.ID)
		}
	}
	for i := range live {
		if b := &live[i]; b.Rack == "" && racks > 0 {
			a.fix["rack-missing"] = advise("set broker.rack for each broker that has none, and restart it")
			a.say("rack-missing", model.Finding{Broker: &b.ID}, "broker %d has no rack, and other brokers have one: Kafka creates no topic or partition unless you choose the replicas", b.ID)
		}
	}
	for _, address := range sorted(at) {
		if ids := at[address]; len(ids) > 1 {
			a.say("duplicate-endpoint", model.Finding{Brokers: ids, Endpoint: address}, "%s have the same address, %s", brokers(ids), address)
		}
	}
	for _, name := range sorted(listeners) {
		a.listener(name, listeners[name], live)
	}
	a.inNoISR()
}

// areBrokers is "broker 3 is" or "brokers 3,4 are".
func areBrokers(ids []int32) string { return brokers(ids) + " " + is(len(ids)) }

// listener finds the one broker that lacks a listener.
func (a *audit) listener(name string, have int, live []model.Broker) {
	if len(live) < 2 || have != len(live)-1 {
		return
	}
	for i := range live {
		b := &live[i]
		if len(b.Endpoints) > 0 && !slices.ContainsFunc(b.Endpoints, func(e model.Endpoint) bool { return e.Listener == name }) {
			a.fix["listener-mismatch"] = advise("add the listener to its server.properties, and restart it")
			a.say("listener-mismatch", model.Finding{Broker: &b.ID}, "broker %d has no listener %s, which all other brokers have", b.ID, name)
		}
	}
}

// inNoISR finds brokers that replicate nothing, although they are up.
func (a *audit) inNoISR() {
	synced, out := map[int32]bool{}, map[int32]int{}
	for t := range a.v.Topics() {
		if a.v.IsQueued(t.Name) {
			continue
		}
		for _, p := range t.Partitions() {
			l := p.Leadership
			if l == nil || p.State != model.OnlinePartition {
				continue
			}
			if len(l.ISR) > 1 {
				for _, id := range l.ISR {
					synced[id] = true
				}
			}
			for _, id := range p.Assignment.Origin() {
				if !slices.Contains(l.ISR, id) {
					out[id]++
				}
			}
		}
	}
	f := model.Finding{}
	if len(synced) == 0 && len(a.v.Live()) > 1 && !slices.ContainsFunc(a.v.Live(), func(id int32) bool { return out[id] == 0 }) {
		a.fix["no-follower-in-sync"] = advise("look for one common cause: the connections between the brokers; or the topics are younger than the brokers' data (compare topic_id in ZooKeeper with partition.metadata in the log directories)")
		a.say("no-follower-in-sync", f, "no broker is in sync with any other")
		f.Because, a.common = noFollower, noFollower
	}
	for _, id := range a.v.Live() {
		if n := out[id]; n > 0 && !synced[id] {
			f.Broker = &id
			a.say("broker-in-no-isr", f, "broker %d is up, but none of its replicas is in sync with another broker; %s behind", id, areReplicas(n))
		}
	}
}

// noFollower is the subject of the finding that all brokers are out of sync.
const noFollower = "replication"

func areReplicas(n int) string {
	if n == 1 {
		return "1 replica is"
	}
	return fmt.Sprintf("%d replicas are", n)
}

// znodes looks at everything that is neither a topic nor a partition.
func (a *audit) znodes() {
	for _, t := range a.s.ZnodeErrors() {
		if t.Failed {
			a.say("read-failed", model.Finding{Path: t.Path}, "%s", t.Err)
			continue
		}
		a.trouble(t.Path, t.Refused, t.NotJSON)
	}
	notifications := map[string]int{}
	for z := range a.s.Znodes() {
		ref := model.ParsePath(z.Path)
		switch ref.Kind {
		case model.BrokerZnode:
			if z.Err == "" && z.Stat.EphemeralOwner == 0 {
				a.fix["broker-znode-persistent"] = advise("stop the broker, delete " + z.Path + ", and start it again")
				a.say("broker-znode-persistent", model.Finding{Path: z.Path, Broker: &ref.Broker}, "the registration of broker %d belongs to no session, and stays when the broker goes", ref.Broker)
			}
		case model.IsrChangeZnode, model.ConfigChangeZnode:
			notifications[model.ParentPath(z.Path)]++
		case model.LogDirEventZnode:
			if id, ok, err := model.DecodeLogDirEvent(z.Path, z.Data); ok && err == nil {
				a.say("log-dir-failure-notification", model.Finding{Broker: &id, Path: z.Path}, "broker %d reported a failed log directory, and the controller has not read that yet", id)
			}
		case model.ConfigEntityZnode:
			a.config(ref, &z)
		case model.PreferredReplicaElectionZnode:
			a.election(&z)
		case model.ReassignPartitionsZnode:
			a.reassignments(&z)
		}
	}
	if n := notifications[model.IsrChangeNotificationPath]; n > 0 {
		a.say("isr-notifications-pending", model.Finding{Path: model.IsrChangeNotificationPath, Count: n}, "the controller has not read %s about in-sync replicas", model.Plural(n, "notification"))
	}
	if n := notifications[model.ConfigChangesPath]; n >= backlog {
		a.say("config-changes-pending", model.Finding{Path: model.ConfigChangesPath, Count: n}, "there are %d notifications about changed settings", n)
	}
}

// trouble says what follows from a znode that can't be read.
func (a *audit) trouble(path string, refused, notJSON bool) {
	f := model.Finding{Path: path}
	if refused {
		a.say("no-permission", f, "kstate has no permission to read %s", path)
		if path == model.ConfigBrokersPath && a.s.Config().Settings.Complete() { // Kafka hides it, and the file stands in for it
			a.list[len(a.list)-1].Severity = model.SeverityInfo
		}
		return
	}
	ref := model.ParsePath(path)
	switch {
	case ref.Kind == model.BrokerZnode:
		f.Broker = &ref.Broker
		a.say("broker-znode-unparsable", f, "the registration of broker %d cannot be read, so the broker counts as down", ref.Broker)
	case ref.Kind == model.UnknownZnode && model.ParentPath(path) == model.BrokerIDsPath:
		a.say("broker-id-not-integer", f, "%s is no broker id: no controller can start until you delete it", path)
	case ref.Kind == model.TopicZnode:
		a.say("topic-znode-unparsable", f, "the partitions of %s cannot be read", ref.Topic)
		if notJSON && a.c.protocol().TopicIDs() {
			a.say("topic-znode-will-be-overwritten", f, "the next controller replaces the broken znode of %s by one without partitions", ref.Topic)
		}
	case ref.Kind == model.PartitionStateZnode:
		a.say("state-znode-unparsable", f, "the state of %s cannot be read", ref.TopicPartition())
	case ref.Kind == model.ConfigEntityZnode:
		a.say("config-unparsable", f, "the settings in %s cannot be read", path)
	}
}

// config looks for settings that nobody needs any more.
func (a *audit) config(ref model.ZnodeRef, z *model.Znode) {
	switch ref.Entity {
	case model.ConfigTypeTopics:
		if see := a.s.Lookup(model.TopicPath(ref.Topic)); !see.Exists && see.Err == "" {
			a.say("orphan-topic-config", model.Finding{Path: z.Path}, "there are settings for %s, but no such topic", ref.Topic)
			a.fatalLeftovers(z)
		}
	case model.ConfigTypeBrokers:
		if id, ok := model.ParseID(model.ChildName(z.Path)); ok && !a.v.IsLiveOrShuttingDown(id) {
			a.say("orphan-broker-config", model.Finding{Path: z.Path}, "there are settings for broker %d, which is down", id)
		}
	}
}

// election looks at a request for a preferred election.
func (a *audit) election(z *model.Znode) {
	f := model.Finding{Path: z.Path}
	list, err := model.DecodePreferredReplicaElection(z.Path, z.Data)
	if err != nil || model.WhyNotJSON(z.Path, z.Data) != nil {
		a.say("preferred-election-unparsable", f, "the request for a preferred election cannot be read, and no other is possible while it is there")
		return
	}
	a.say("preferred-election-pending", f, "a preferred election of %s has not been done yet, and no other is possible before that", model.Plural(len(list), "partition"))
}

// reassignments looks at a request to move partitions.
func (a *audit) reassignments(z *model.Znode) {
	f := model.Finding{Path: z.Path}
	list, err := model.DecodeReassignPartitions(z.Path, z.Data)
	if err != nil {
		a.say("reassignment-unparsable", f, "the request for a reassignment cannot be read")
		return
	}
	waiting := 0
	for i := range list {
		if !a.v.Assignment(list[i].TopicPartition).IsBeingReassigned() {
			waiting++
		}
	}
	if waiting > 0 || len(list) == 0 {
		a.say("reassignment-znode-present", f, "a reassignment of %s has been requested and not begun", model.Plural(waiting, "partition"))
	} else {
		a.say("reassignment-znode-present", f, "the request to move %s stays in ZooKeeper until that is done", model.Plural(len(list), "partition"))
	}
	for i := range list {
		e := &list[i]
		f := model.Finding{Partition: e.TopicPartition.String()}
		p := a.v.Partition(e.TopicPartition)
		switch {
		case p == nil || p.Assignment == nil:
			a.say("reassignment-entry-stale", f, "the reassignment of %s has no effect: there is no such partition", e.TopicPartition)
		case a.v.IsQueued(e.Topic):
			a.say("reassignment-entry-stale", f, "the reassignment of %s has no effect: its topic is being deleted", e.TopicPartition)
		case slices.Equal(p.Assignment.Target(), e.Replicas) && !p.Reassigning:
			a.say("reassignment-entry-stale", f, "the reassignment of %s has no effect: it already has these replicas", e.TopicPartition)
		}
		if model.Repeats(e.Replicas) {
			a.say("reassignment-duplicate-replicas", f, "the reassignment of %s lists a broker twice: %s", e.TopicPartition, model.JoinIDs(e.Replicas))
		}
	}
}
