package probe

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// firstAPIVersions has, for each release, a version of a request that it was the first to know. 3.6 has none
// that a broker in ZooKeeper mode always shows.
var firstAPIVersions = []struct {
	release model.InterBrokerProtocol
	request kmsg.Key
	version int16
}{
	{model.IBP_1_0_IV0, kmsg.Metadata, 5},
	{model.IBP_1_1_IV0, kmsg.DescribeConfigs, 1},
	{model.IBP_2_0_IV0, kmsg.Metadata, 6},
	{model.IBP_2_1_IV0, kmsg.Metadata, 7},
	{model.IBP_2_2_IV0, kmsg.ListOffsets, 5},
	{model.IBP_2_3_IV0, kmsg.Metadata, 8},
	{model.IBP_2_4_IV0, kmsg.Metadata, 9},
	{model.IBP_2_5_IV0, kmsg.SyncGroup, 5},
	{model.IBP_2_6_IV0, kmsg.DescribeLogDirs, 2},
	{model.IBP_2_7_IV0, kmsg.Fetch, 12},
	{model.IBP_2_8_IV0, kmsg.Metadata, 11},
	{model.IBP_3_0_IV0, kmsg.ListOffsets, 7},
	{model.IBP_3_1_IV0, kmsg.Metadata, 12},
	{model.IBP_3_2_IV0, kmsg.DescribeLogDirs, 3},
	{model.IBP_3_3_IV0, kmsg.DescribeLogDirs, 4},
	{model.IBP_3_4_IV0, kmsg.UpdateMetadata, 8},
	{model.IBP_3_5_IV0, kmsg.Fetch, 15},
	{model.IBP_3_7_IV0, kmsg.Fetch, 16},
	{model.IBP_3_8_IV0, kmsg.Produce, 11},
	{model.IBP_3_9_IV0, kmsg.Fetch, 17},
}

// releaseOf infers a broker's range of possible Kafka releases from its supported API versions.
// APIs missing from the response are ignored, because a listener or proxy may hide them.
func releaseOf(versions *kmsg.ApiVersionsResponse) model.Release {
	newest := map[kmsg.Key]int16{}
	for _, api := range versions.ApiKeys {
		newest[kmsg.Key(api.ApiKey)] = api.MaxVersion
	}
	r := model.Release{}
	for _, n := range firstAPIVersions {
		if newest[n.request] >= n.version {
			r = r.Since(n.release)
		}
	}
	for _, n := range firstAPIVersions {
		if version, listed := newest[n.request]; listed && version < n.version {
			r = r.Until(n.release - 1)
		}
	}
	return r.Until(model.LatestIBP)
}
