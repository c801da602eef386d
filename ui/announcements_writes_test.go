package ui

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// This oracle of TestStepDoesOnlyWhatWasAnnounced checks that the pane Writes lists exactly the znodes
// that a step changes, each with its changed fields:
//
//	set /brokers/topics/orders/partitions/0/state
//	  leader 3 → 1  isr [3,1,2] → [1,2]

// checkWritesPane compares Writes with the changes that a step has made in ZooKeeper.
func (s *randomStepper) checkWritesPane(panes announcedPanes, effects *stepEffects) {
	unchanged := maps.Clone(panes.znodes)
	znodes.Diff(effects.before, effects.after, func(z model.Znode) {
		delete(unchanged, z.Path)
		fields, isListed := panes.znodes[z.Path]
		if !isListed {
			if znode.ParsePath(z.Path).Topic != "" { // other znodes may have been written by brokers
				s.violationf("%s has changed, but Writes does not list it:\n%s", z.Path, panes.text)
			}
			return
		}

		oldData := effects.before.Znode(z.Path).Data
		if !z.Missing && !slices.Equal(listedFields(fields), changedFields(oldData, z.Data)) {
			s.violationf("%s has changed from %s to %s, but Writes lists other fields:\n%s",
				z.Path, oldData, z.Data, panes.text)
		}
	})
	if len(unchanged) > 0 {
		s.violationf("Writes lists %v, which did not change:\n%s", slices.Collect(maps.Keys(unchanged)), panes.text)
	}
}

var fieldGap = regexp.MustCompile(`\s\s+`)

// listedFields returns the changes that Writes lists below a znode, sorted.
func listedFields(rows string) []string {
	rows = strings.TrimSpace(rows)
	if rows == "" || rows == "content unchanged" {
		return nil
	}
	return slices.Sorted(slices.Values(fieldGap.Split(rows, -1)))
}

// changedFields computes the expected result of listedFields from a znode's old and new JSON.
func changedFields(oldData, newData []byte) []string {
	oldValues := map[string]string{}
	newValues := map[string]string{}
	flattenJSON(oldData, "", oldValues)
	flattenJSON(newData, "", newValues)
	allFields := maps.Clone(oldValues)
	maps.Copy(allFields, newValues)

	var changes []string
	for name := range allFields {
		from, to := oldValues[name], newValues[name]
		if from == to {
			continue
		}
		if len(oldData) == 0 {
			changes = append(changes, name+" "+to)
		} else {
			changes = append(changes, name+" "+cmp.Or(from, "none")+" → "+cmp.Or(to, "none"))
		}
	}
	slices.Sort(changes)
	return changes
}

// flattenJSON stores each value in data that is not an object under its dotted path, such as "partitions.0".
func flattenJSON(data []byte, path string, values map[string]string) {
	var object map[string]json.RawMessage
	isObject := json.Unmarshal(data, &object) == nil
	if !isObject && len(data) > 0 {
		values[strings.TrimPrefix(path, ".")] = string(data)
	}
	for name, value := range object {
		flattenJSON(value, path+"."+name, values)
	}
}
