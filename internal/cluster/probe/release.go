package probe

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// firstAPIVersions lists, for each Kafka release, a request version that the release introduced.
// 3.6 is missing because it added none that a broker in ZooKeeper mode always advertises.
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

// releasesOf infers a broker's range of possible Kafka releases from its supported API versions.
// APIs missing from the response are ignored, because a listener or proxy may hide them.
func releasesOf(versions *kmsg.ApiVersionsResponse) model.ReleaseRange {
	maxVersions := map[kmsg.Key]int16{}
	for _, api := range versions.ApiKeys {
		maxVersions[kmsg.Key(api.ApiKey)] = api.MaxVersion
	}

	// The broker is at least as new as each release whose request version it supports.
	possible := model.ReleaseRange{}
	for _, first := range firstAPIVersions {
		if maxVersions[first.request] >= first.version {
			possible = possible.Since(first.release)
		}
	}

	// It is older than each release whose request it supports only in earlier versions.
	for _, first := range firstAPIVersions {
		if version, listed := maxVersions[first.request]; listed && version < first.version {
			possible = possible.Until(first.release - 1)
		}
	}
	return possible.Until(model.LatestIBP)
}
