package leaders

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// InRack returns the IDs of the registered brokers in rack. If there are none, it returns an error
// that lists the existing racks.
func InRack(v *model.View, rack string) (ids []int32, err error) {
	otherRacks := map[string]bool{}
	for _, b := range v.Brokers() {
		if b.Rack == rack {
			ids = append(ids, b.ID)
		} else if b.Rack != "" {
			otherRacks[b.Rack] = true
		}
	}

	switch {
	case len(ids) > 0:
		return ids, nil
	case len(otherRacks) == 0:
		return nil, fmt.Errorf("there is no rack %s: no live broker has broker.rack set", rack)
	}
	names := strings.Join(slices.Sorted(maps.Keys(otherRacks)), ", ")
	return nil, fmt.Errorf("no live broker is in rack %s; the racks are %s", rack, names)
}

// RackUnknown returns a warning about brokers whose rack is unknown because they are down, so that
// InRack can't find them. The named brokers are left out of the warning. It returns "" if there are
// no brokers to warn about.
func RackUnknown(v *model.View, named []int32) string {
	down := model.Without(v.Assigned(), slices.Concat(v.LiveOrShuttingDown(), named))
	if len(down) == 0 {
		return ""
	}
	return "ZooKeeper does not show the rack of a broker that is down, so this skips " + model.NameBrokers(down)
}
