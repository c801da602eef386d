package broker

import (
	"fmt"

	"kstate/model"
)

// A versionLimit gives the highest version of a request that Kafka supports from some release on.
type versionLimit struct {
	since model.InterBrokerProtocol
	max   int16
}

// supportedVersions lists the requests that a simulated broker accepts, each with its limits from
// the oldest release to the newest. Any other request closes the connection, as an unknown request
// does on a real broker.
var supportedVersions = map[int16][]versionLimit{
	keyListOffsets: {
		{model.IBP_0_8_0, 0}, {model.IBP_0_10_1_IV0, 1}, {model.IBP_0_11_0_IV0, 2}, {model.IBP_2_0_IV0, 3},
		{model.IBP_2_1_IV0, 4}, {model.IBP_2_2_IV0, 5}, {model.IBP_2_8_IV0, 6}, {model.IBP_3_0_IV0, 7},
		{model.IBP_3_5_IV0, 8}, {model.IBP_3_9_IV0, 9},
	},
	keyDescribeConfigs: {
		{model.IBP_0_11_0_IV0, 0}, {model.IBP_1_1_IV0, 1}, {model.IBP_2_0_IV0, 2}, {model.IBP_2_6_IV0, 3},
		{model.IBP_2_8_IV0, 4},
	},
	keyDescribeLogDirs: {
		{model.IBP_1_0_IV0, 0}, {model.IBP_2_0_IV0, 1}, {model.IBP_2_6_IV0, 2}, {model.IBP_3_2_IV0, 3},
		{model.IBP_3_3_IV0, 4},
	},
	keyListGroups: {
		{model.IBP_0_9_0, 0}, {model.IBP_0_11_0_IV0, 1}, {model.IBP_2_0_IV0, 2}, {model.IBP_2_4_IV0, 3},
		{model.IBP_2_6_IV0, 4}, {model.IBP_3_8_IV0, 5},
	},
	keyMetadata: {
		{model.IBP_0_8_0, 1}, {model.IBP_0_10_1_IV0, 2}, {model.IBP_0_10_2_IV0, 3}, {model.IBP_0_11_0_IV0, 4},
		{model.IBP_1_0_IV0, 5}, {model.IBP_2_0_IV0, 6}, {model.IBP_2_1_IV0, 7}, {model.IBP_2_3_IV0, 8},
		{model.IBP_2_4_IV0, 9}, {model.IBP_2_8_IV0, 11}, {model.IBP_3_1_IV0, 12},
	},
	keyLeaderAndISR: {
		{model.IBP_0_8_0, 0}, {model.IBP_1_0_IV0, 1}, {model.IBP_2_2_IV0, 2}, {model.IBP_2_4_IV0, 4},
		{model.IBP_2_8_IV0, 5}, {model.IBP_3_2_IV0, 6}, {model.IBP_3_4_IV0, 7},
	},
	keyStopReplica: {
		{model.IBP_0_8_0, 0}, {model.IBP_2_2_IV0, 1}, {model.IBP_2_4_IV0, 2}, {model.IBP_2_6_IV0, 3},
		{model.IBP_3_4_IV0, 4},
	},
	keyUpdateMetadata: {
		{model.IBP_0_8_0, 2}, {model.IBP_0_10_2_IV0, 3}, {model.IBP_1_0_IV0, 4}, {model.IBP_2_2_IV0, 5},
		{model.IBP_2_4_IV0, 6}, {model.IBP_2_8_IV0, 7}, {model.IBP_3_4_IV0, 8},
	},
	keyControlledShutdown: {
		{model.IBP_0_8_0, 1}, {model.IBP_2_2_IV0, 2}, {model.IBP_2_4_IV0, 3},
	},
	keyApiVersions: {
		{model.IBP_0_8_0, 0}, {model.IBP_0_11_0_IV0, 1}, {model.IBP_2_0_IV0, 2}, {model.IBP_2_4_IV0, 3},
		{model.IBP_3_9_IV0, 4},
	},
	keyCreateTopics: {
		{model.IBP_0_10_1_IV0, 1}, {model.IBP_0_11_0_IV0, 2}, {model.IBP_2_0_IV0, 3}, {model.IBP_2_4_IV0, 5},
		{model.IBP_2_7_IV0, 6}, {model.IBP_2_8_IV0, 7},
	},
	keyDeleteTopics: {
		{model.IBP_0_10_1_IV0, 1}, {model.IBP_2_0_IV0, 2}, {model.IBP_2_1_IV0, 3}, {model.IBP_2_4_IV0, 4},
		{model.IBP_2_7_IV0, 5}, {model.IBP_2_8_IV0, 6},
	},
	keyCreatePartitions: {
		{model.IBP_1_0_IV0, 0}, {model.IBP_2_0_IV0, 1}, {model.IBP_2_5_IV0, 2}, {model.IBP_2_7_IV0, 3},
	},
	keyElectLeaders:                {{model.IBP_2_2_IV0, 0}, {model.IBP_2_4_IV0, 2}},
	keyAlterPartitionReassignments: {{model.IBP_2_4_IV0, 0}},
	keyListPartitionReassignments:  {{model.IBP_2_4_IV0, 0}},
	keyAlterUserScramCredentials:   {{model.IBP_2_7_IV0, 0}},
	keyAlterPartition: {
		{model.IBP_2_7_IV0, 0}, {model.IBP_3_2_IV0, 1}, {model.IBP_3_3_IV0, 2}, {model.IBP_3_5_IV0, 3},
	},
	keyUpdateFeatures:      {{model.IBP_2_7_IV0, 0}, {model.IBP_3_3_IV0, 1}},
	keyDescribeCluster:     {{model.IBP_2_8_IV0, 0}, {model.IBP_3_7_IV0, 1}},
	keyAllocateProducerIDs: {{model.IBP_3_0_IV0, 0}},
}

// maxVersion returns the highest version of a request that a release supports, and reports whether
// it supports any.
func maxVersion(release model.InterBrokerProtocol, key int16) (version int16, ok bool) {
	for _, limit := range supportedVersions[key] {
		if release.AtLeast(limit.since) {
			version = limit.max
			ok = true
		}
	}
	return version, ok
}

// checkVersion returns an error that wraps errUnsupportedVersion unless the release supports the request.
func checkVersion(release model.InterBrokerProtocol, h header) error {
	highest, ok := maxVersion(release, h.key)
	if !ok || h.version < 0 || h.version > highest {
		return fmt.Errorf("request key %d version %d: %w", h.key, h.version, errUnsupportedVersion)
	}
	return nil
}
