package engine_test

import (
	"encoding/json"
	"maps"
	"slices"
	"sort"
	"strconv"
	"strings"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// A lab (see cases_lab_test.go) is the cluster on which the cases of level "controller" in testdata/scenarios run.
// This file describes a lab in the notation of the recorded traces: the znodes that a step changed, the memory of
// the active controller, and the requests to brokers. engine.Object is a decoded JSON object.

// labSnapshot is the state of a lab after a step.
type labSnapshot struct {
	tree       map[string]server.Value
	engine     engine.Object // nil: no active controller
	controller engine.Object
	unclean    int
}

func (l *lab) snapshot() *labSnapshot {
	p := &labSnapshot{tree: map[string]server.Value{}, controller: engine.Object{"id": nil, "epoch": nil}, unclean: l.uncleanElections}
	l.store.Walk("/", func(path string, data []byte, stat server.Stat) bool {
		if !strings.HasPrefix(path, "/zookeeper") && path != "/" {
			p.tree[path] = server.Value{Data: slices.Clone(data), Stat: stat}
		}
		return true
	})
	if id, ok := l.controllerInZnode(); ok {
		p.controller["id"] = id
	}

	if v, ok := p.tree[model.ControllerEpochPath]; ok {
		p.controller["epoch"], _ = strconv.Atoi(string(v.Data))
	}
	p.controller = engine.ToJSONValue(p.controller).(engine.Object)
	if c := l.active(); c != nil {
		p.engine = engineView(c.id, c.engine.View())
	}
	return p
}

// engineView is the memory of a controller, in the notation of the traces.
func engineView(id int32, v *model.View) engine.Object {
	partitions, replicas, leadership := engine.StateObjects(v)

	assignments := engine.Object{}
	var reassigning, withID []string
	offline := map[string][]string{}
	for t := range v.Entries() {
		if t.Known && !t.ID.IsZero() {
			withID = append(withID, t.Name)
		}
		for n, p := range t.Entries() {
			tp := model.TP(t.Name, n)
			if p.Assignment != nil {
				assignments[tp.String()] = engine.AssignmentObject(*p.Assignment)
			}
			if p.Reassigning {
				reassigning = append(reassigning, tp.String())
			}
			for _, r := range p.Replicas {
				if r.OfflineDir {
					key := strconv.Itoa(int(r.Broker))
					offline[key] = append(offline[key], tp.String())
				}
			}
		}
	}
	sort.Strings(reassigning)
	for _, list := range offline {
		sort.Strings(list)
	}
	return engine.ToJSONValue(engine.Object{
		"controller":       id,
		"controller_epoch": v.Epoch,
		"live_brokers":     engine.NonNil(v.Live()),
		"shutting_down":    engine.NonNil(v.ShuttingDown()),
		"partitions":       partitions,
		"replicas":         replicas,
		"assignments":      assignments,
		"leadership":       leadership,
		"reassigning":      append([]string{}, reassigning...),
		"topics_with_id":   append([]string{}, withID...),
		"offline_dirs":     offline,
		"deletion": engine.Object{
			"queued":     v.TopicsToBeDeleted.Slice(),
			"started":    v.TopicsWithDeletionStarted.Slice(),
			"ineligible": v.TopicsIneligibleForDeletion.Slice(),
		},
		"offline_partition_count":           v.OfflinePartitionCount,
		"preferred_replica_imbalance_count": v.PreferredReplicaImbalanceCount,
	}).(engine.Object)
}

// isBlank tells whether a part of the memory is empty or 0.
func isBlank(part any) bool {
	switch x := part.(type) {
	case nil:
		return true
	case float64:
		return x == 0
	case []any:
		return len(x) == 0
	case engine.Object:
		for _, v := range x {
			if !isBlank(v) {
				return false
			}
		}
		return true
	}
	return false
}

// stateObject is the content of a state znode, or nil if it does not exist.
func stateObject(v server.Value) engine.Object {
	l, ok, err := model.DecodePartitionState("", v.Data)
	if !ok || err != nil {
		return engine.Object{"raw": string(v.Data), "version": v.Stat.Version}
	}

	out := engine.Object{
		"leader":           l.Leader,
		"isr":              engine.NonNil(l.ISR),
		"leader_epoch":     l.LeaderEpoch,
		"controller_epoch": l.ControllerEpoch,
		"version":          v.Stat.Version,
	}
	if l.Recovery == model.Recovering {
		out["recovery"] = l.Recovery.String()
	}
	return out
}

func parseStatePath(path string) (model.TopicPartition, bool) {
	ref := model.ParsePath(path)
	return ref.TopicPartition(), ref.Kind == model.PartitionStateZnode
}

// observedTrace is everything that happened in a step, in the notation of the traces. first is
// true for the first step of a case.
func (l *lab) observedTrace(before, after *labSnapshot, response any, first bool) engine.Object {
	out := engine.Object{}
	if response != nil {
		out["response"] = response
	}

	if states := changedStates(before, after); len(states) > 0 {
		out["states"] = states
	}

	if znodes := changedZnodes(before, after); len(znodes) > 0 {
		out["znodes"] = znodes
	}

	if requests := l.requests(); len(requests) > 0 {
		out["requests"] = requests
	}

	// A trace lists only the parts of the controller's memory that changed. If there is nothing to compare with,
	// it lists the controller's ID and the parts that aren't blank.
	hasBaseline := before.engine != nil && !first
	parts := engine.Object{}
	for key, part := range after.engine {
		listed := key == "controller" || !isBlank(part)
		if hasBaseline {
			listed = engine.ToJSON(part) != engine.ToJSON(before.engine[key])
		}
		if listed {
			parts[key] = part
		}
	}

	switch {
	case after.engine == nil && (before.engine != nil || first):
		out["engine"] = nil
	case len(parts) > 0:
		out["engine"] = parts
	}

	controllerListed := after.controller["id"] != nil
	if !first {
		controllerListed = engine.ToJSON(before.controller) != engine.ToJSON(after.controller)
	}
	if controllerListed {
		out["controller"] = after.controller
	}
	return engine.ToJSONValue(out).(engine.Object)
}

func changedStates(before, after *labSnapshot) engine.Object {
	out := engine.Object{}
	for path, v := range after.tree {
		if tp, ok := parseStatePath(path); ok {
			if old, had := before.tree[path]; !had || old.Stat.Mzxid != v.Stat.Mzxid {
				out[tp.String()] = stateObject(v)
			}
		}
	}

	for path := range before.tree {
		if tp, ok := parseStatePath(path); ok {
			if _, has := after.tree[path]; !has {
				out[tp.String()] = nil
			}
		}
	}
	return out
}

// changedZnodes lists the changes by path. It leaves out updates of state znodes.
func changedZnodes(before, after *labSnapshot) []any {
	changes := map[string]engine.Object{}
	for path, v := range after.tree {
		old, had := before.tree[path]
		_, isState := parseStatePath(path)
		change := ""
		switch {
		case !had:
			change = "created"
		case old.Stat.Czxid != v.Stat.Czxid:
			change = "recreated"
		case old.Stat.Mzxid != v.Stat.Mzxid && !isState:
			change = "updated"
		default:
			continue
		}
		c := engine.Object{"path": path, "change": change}
		if !isState {
			c["version"] = v.Stat.Version
			if data := decodeZnodeData(v.Data); data != nil && model.ParsePath(path).Kind != model.BrokerZnode {
				c["data"] = data
			}
		}
		changes[path] = c
	}

	for path := range before.tree {
		if _, has := after.tree[path]; !has {
			changes[path] = engine.Object{"path": path, "change": "deleted"}
		}
	}

	var out []any
	for _, path := range slices.Sorted(maps.Keys(changes)) {
		out = append(out, changes[path])
	}
	return out
}

// decodeZnodeData is a znode's data as JSON, or as a text if it is not valid JSON. It is nil if
// there is no data.
func decodeZnodeData(data []byte) any {
	var out any
	switch {
	case len(data) == 0:
		return nil
	case json.Unmarshal(data, &out) != nil:
		return string(data)
	}
	return out
}

// requests lists the requests that brokers got in this step.
func (l *lab) requests() engine.Object {
	out := engine.Object{}
	for id, list := range l.received {
		var rs []any
		for _, r := range list {
			object, _ := engine.DescribeRequest(r.request, r.epoch)
			rs = append(rs, object)
		}
		out[strconv.Itoa(int(id))] = rs
	}
	return out
}
