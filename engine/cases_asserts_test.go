package engine_test

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strconv"
	"strings"

	"kstate/engine"
	"kstate/model"
)

// This file checks the "assert" object of a step in a controller case (see cases_trace_test.go). Each key is one
// claim about the step's effect, as in {"states": {"t-0": {"leader": 1}}, "absent": ["/admin/delete_topics/t"]}.
// The functions return a message for each claim that fails. engine.Object is a decoded JSON object.

// checkAssert checks a step against the assertions of the case.
func (l *lab) checkAssert(m *engine.JSONMatcher, want engine.Object, before, after *labSnapshot, response any) []string {
	var out []string
	fail := func(format string, args ...any) { out = append(out, fmt.Sprintf("assert "+format, args...)) }
	for _, key := range slices.Sorted(maps.Keys(want)) {
		claim := want[key]
		switch key {
		case "states":
			out = append(out, m.DiffPartial("assert states", after.states(claim.(engine.Object)), claim)...)
		case "state_versions":
			for name, version := range claim.(engine.Object) {
				if v := after.tree[statePath(name)].Stat.Version; float64(v) != version {
					fail("state_versions %s: got %d, want %v", name, v, version)
				}
			}
		case "recovery":
			for name, recovery := range claim.(engine.Object) {
				l, _, _ := model.DecodePartitionState("", after.tree[statePath(name)].Data)
				if l.Recovery.String() != recovery {
					fail("recovery %s: want %v, have %s", name, recovery, l.Recovery)
				}
			}
		case "response":
			out = append(out, m.DiffPartial("assert response", response, claim)...)
		case "present", "absent", "unchanged":
			out = append(out, checkPaths(key, claim.([]any), before, after)...)
		case "data":
			out = append(out, checkData(m, claim.(engine.Object), before, after)...)
		case "engine":
			out = append(out, m.DiffPartial("assert engine", any(after.engine), claim)...)
		case "engine_absent":
			for _, entry := range claim.([]any) {
				part, name, _ := strings.Cut(entry.(string), "/")
				if in, ok := after.engine[part].(engine.Object); ok && in[name] != nil {
					fail("engine_absent %s: have %s", entry, engine.ToJSON(in[name]))
				}
			}
		case "controller":
			out = append(out, m.Diff("assert controller", after.controller["id"], claim)...)
		case "controller_epoch":
			out = append(out, m.Diff("assert controller_epoch", after.controller["epoch"], claim)...)
		case "unclean_elections":
			if n := after.unclean - before.unclean; float64(n) != claim {
				fail("unclean_elections: want %v, have %d", claim, n)
			}
		default:
			out = append(out, l.checkRequests(m, key, claim)...)
		}
	}
	return out
}

func statePath(name string) string {
	tp, err := model.ParseTopicPartition(name)
	if err != nil {
		return ""
	}
	return model.TopicPartitionStatePath(tp)
}

func (p *labSnapshot) states(wanted engine.Object) any {
	out := engine.Object{}
	for name := range wanted {
		if v, ok := p.tree[statePath(name)]; ok {
			out[name] = stateObject(v)
		} else {
			out[name] = nil
		}
	}
	return engine.ToJSONValue(out)
}

func checkPaths(key string, paths []any, before, after *labSnapshot) []string {
	var out []string
	for _, p := range paths {
		path := p.(string)
		old, had := before.tree[path]
		now, has := after.tree[path]
		ok := has == (key == "present")
		if key == "unchanged" {
			ok = had == has && old.Stat.Mzxid == now.Stat.Mzxid && old.Stat.Czxid == now.Stat.Czxid
		}
		if !ok {
			out = append(out, fmt.Sprintf("assert %s: %s", key, path))
		}
	}
	return out
}

func checkData(m *engine.JSONMatcher, want engine.Object, before, after *labSnapshot) []string {
	var out []string
	for path, data := range want {
		now, has := after.tree[path]
		switch {
		case !has || now.Stat.Mzxid == before.tree[path].Stat.Mzxid:
			out = append(out, fmt.Sprintf("assert data: %s was not written", path))
		default:
			out = append(out, m.DiffPartial("assert data "+path, decodeZnodeData(now.Data), data)...)
		}
	}
	return out
}

// checkRequests checks assertions about requests.
func (l *lab) checkRequests(m *engine.JSONMatcher, key string, want any) []string {
	got := engine.ToJSONValue(l.requests()).(engine.Object)
	switch key {
	case "no_requests":
		if hasNone := len(got) == 0; hasNone != want.(bool) {
			return []string{"assert no_requests: have " + engine.ToJSON(got)}
		}
		return nil
	case "leader_and_isr_to":
		return m.Diff("assert "+key, receivers(got, "LEADER_AND_ISR"), want)
	case "update_metadata_to":
		return m.Diff("assert "+key, receivers(got, "UPDATE_METADATA"), want)
	case "stop_replica":
		return diffStopReplica(m, want.(engine.Object), got)
	case "metadata_includes":
		var out []string
		for broker, partitions := range want.(engine.Object) {
			for tp, fields := range partitions.(engine.Object) {
				if !includesMetadata(m, got[broker], tp, fields) {
					out = append(out, fmt.Sprintf("assert metadata_includes: broker %s did not get %s with %s", broker, tp, engine.ToJSON(fields)))
				}
			}
		}
		return out
	}
	return []string{"assert " + key + ": no such claim"}
}

func receivers(got engine.Object, api string) any {
	ids := []int{}
	for broker, list := range got {
		if slices.ContainsFunc(list.([]any), func(r any) bool { return r.(engine.Object)["api"] == api }) {
			id, _ := strconv.Atoi(broker)
			ids = append(ids, id)
		}
	}
	sort.Ints(ids)
	return engine.ToJSONValue(ids)
}

func diffStopReplica(m *engine.JSONMatcher, want, got engine.Object) []string {
	entries := engine.Object{}
	for broker, list := range got {
		var all []any
		for _, r := range list.([]any) {
			if r.(engine.Object)["api"] == "STOP_REPLICA" {
				all = append(all, r.(engine.Object)["partitions"].([]any)...)
			}
		}
		if len(all) > 0 {
			entries[broker] = all
		}
	}

	var out []string
	for broker := range entries {
		if want[broker] == nil {
			out = append(out, fmt.Sprintf("assert stop_replica: broker %s got %s", broker, engine.ToJSON(entries[broker])))
		}
	}

	for broker, list := range want {
		sorted := func(v any) []any {
			all, _ := v.([]any)
			all = slices.Clone(all)
			sort.SliceStable(all, func(i, j int) bool {
				return all[i].(engine.Object)["tp"].(string) < all[j].(engine.Object)["tp"].(string)
			})
			return all
		}
		out = append(out, m.DiffPartial("assert stop_replica "+broker, any(sorted(entries[broker])), sorted(list))...)
	}
	return out
}

func includesMetadata(m *engine.JSONMatcher, requests any, tp string, fields any) bool {
	list, _ := requests.([]any)
	for _, r := range list {
		if r.(engine.Object)["api"] != "UPDATE_METADATA" {
			continue
		}
		for _, p := range r.(engine.Object)["partitions"].([]any) {
			if p.(engine.Object)["tp"] == tp && len(m.DiffPartial("", p, fields)) == 0 {
				return true
			}
		}
	}
	return false
}
