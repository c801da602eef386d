package model

import (
	"fmt"
	"strings"

	"kstate/internal/util/text"
)

// InterBrokerProtocol is a value of Kafka's inter.broker.protocol.version. It determines which
// features a controller uses and the versions of its znodes and requests. Newer versions compare
// greater, and the zero value means unset.
// Kafka: org.apache.kafka.server.common.MetadataVersion (ApiVersion before 3.3).
type InterBrokerProtocol uint8

// Inter-broker protocol versions, named as in Kafka.
const (
	NoIBP InterBrokerProtocol = iota
	IBP_0_8_0
	IBP_0_8_1
	IBP_0_8_2
	IBP_0_9_0
	IBP_0_10_0_IV0
	IBP_0_10_0_IV1
	IBP_0_10_1_IV0
	IBP_0_10_1_IV1
	IBP_0_10_1_IV2
	IBP_0_10_2_IV0
	IBP_0_11_0_IV0
	IBP_0_11_0_IV1
	IBP_0_11_0_IV2
	IBP_1_0_IV0
	IBP_1_1_IV0
	IBP_2_0_IV0
	IBP_2_0_IV1
	IBP_2_1_IV0
	IBP_2_1_IV1
	IBP_2_1_IV2
	IBP_2_2_IV0
	IBP_2_2_IV1
	IBP_2_3_IV0
	IBP_2_3_IV1
	IBP_2_4_IV0
	IBP_2_4_IV1
	IBP_2_5_IV0
	IBP_2_6_IV0
	IBP_2_7_IV0
	IBP_2_7_IV1
	IBP_2_7_IV2
	IBP_2_8_IV0
	IBP_2_8_IV1
	IBP_3_0_IV0
	IBP_3_0_IV1
	IBP_3_1_IV0
	IBP_3_2_IV0
	IBP_3_3_IV0
	IBP_3_3_IV1
	IBP_3_3_IV2
	IBP_3_3_IV3
	IBP_3_4_IV0
	IBP_3_5_IV0
	IBP_3_5_IV1
	IBP_3_5_IV2
	IBP_3_6_IV0
	IBP_3_6_IV1
	IBP_3_6_IV2
	IBP_3_7_IV0
	IBP_3_7_IV1
	IBP_3_7_IV2
	IBP_3_7_IV3
	IBP_3_7_IV4
	IBP_3_8_IV0
	IBP_3_9_IV0
	IBP_4_0_IV0
)

// LatestIBP is the default protocol version in Kafka 3.9, the last release with a ZooKeeper-mode controller.
const LatestIBP = IBP_3_9_IV0

// ibpNames holds the name of each version, in the same order as the constants.
var ibpNames = [...]string{
	"unset",
	"0.8.0", "0.8.1", "0.8.2",
	"0.9.0",
	"0.10.0-IV0", "0.10.0-IV1", "0.10.1-IV0", "0.10.1-IV1", "0.10.1-IV2", "0.10.2-IV0",
	"0.11.0-IV0", "0.11.0-IV1", "0.11.0-IV2",
	"1.0-IV0", "1.1-IV0",
	"2.0-IV0", "2.0-IV1", "2.1-IV0", "2.1-IV1", "2.1-IV2", "2.2-IV0", "2.2-IV1", "2.3-IV0", "2.3-IV1",
	"2.4-IV0", "2.4-IV1", "2.5-IV0", "2.6-IV0", "2.7-IV0", "2.7-IV1", "2.7-IV2", "2.8-IV0", "2.8-IV1",
	"3.0-IV0", "3.0-IV1", "3.1-IV0", "3.2-IV0", "3.3-IV0", "3.3-IV1", "3.3-IV2", "3.3-IV3",
	"3.4-IV0", "3.5-IV0", "3.5-IV1", "3.5-IV2", "3.6-IV0", "3.6-IV1", "3.6-IV2",
	"3.7-IV0", "3.7-IV1", "3.7-IV2", "3.7-IV3", "3.7-IV4", "3.8-IV0", "3.9-IV0",
	"4.0-IV0",
}

// ibpByName maps full names, such as "2.8-IV0", and release names, such as "2.8", to versions. A
// release name stands for the release's last internal version.
var ibpByName = func() map[string]InterBrokerProtocol {
	m := make(map[string]InterBrokerProtocol, 2*len(ibpNames))
	for i, name := range ibpNames[1:] {
		v := InterBrokerProtocol(i + 1)
		m[name] = v
		m[v.Release()] = v // a later version of the same release overwrites this
	}
	return m
}()

// String returns the version's full name, such as "2.8-IV1", or "unset" for the zero value.
func (v InterBrokerProtocol) String() string {
	if int(v) < len(ibpNames) {
		return ibpNames[v]
	}
	return "unset"
}

// Release returns the version's name without the -IV suffix, such as "2.8".
func (v InterBrokerProtocol) Release() string {
	release, _, _ := strings.Cut(v.String(), "-")
	return release
}

// ParseInterBrokerProtocol parses a protocol version as Kafka does. It accepts a full name or a
// release number, which stands for that release's last internal version. Extra components are
// ignored, so "3.9.1" means 3.9-IV0 and "0.10.2.1" means 0.10.2-IV0.
// Kafka: MetadataVersion.fromVersionString.
func ParseInterBrokerProtocol(s string) (InterBrokerProtocol, error) {
	// A release is named by two components, such as "3.9", or before Kafka 1.0 by three.
	significant := 2
	if strings.HasPrefix(s, "0.") {
		significant = 3
	}

	// Drop empty components at the end, as Java's String.split does.
	components := strings.Split(strings.TrimRight(s, "."), ".")
	name := s
	if len(components) > significant {
		name = strings.Join(components[:significant], ".")
	}

	v, ok := ibpByName[name]
	if !ok {
		known := strings.Join(ibpNames[1:], ", ")
		return NoIBP, fmt.Errorf("inter-broker protocol version %q is unknown; use one of %s",
			text.ShortenForError(s), known)
	}
	return v, nil
}

// AtLeast reports whether v is the same as or newer than o.
func (v InterBrokerProtocol) AtLeast(o InterBrokerProtocol) bool { return v >= o }

// FeatureVersioning reports whether, at version v, the controller maintains /feature and brokers
// register their supported features.
// Kafka: isFeatureVersioningSupported.
func (v InterBrokerProtocol) FeatureVersioning() bool { return v >= IBP_2_7_IV0 }

// AlterPartition reports whether, at version v, leaders request ISR changes from the controller. At
// older versions, they write the state znode and an ISR change notification themselves.
// Kafka: isAlterPartitionSupported.
func (v InterBrokerProtocol) AlterPartition() bool { return v >= IBP_2_7_IV2 }

// TopicIDs reports whether topics are assigned IDs at version v.
// Kafka: isTopicIdsSupported.
func (v InterBrokerProtocol) TopicIDs() bool { return v >= IBP_2_8_IV0 }

// LeaderRecovery reports whether, at version v, an unclean election marks the partition as recovering.
// Kafka: isLeaderRecoverySupported.
func (v InterBrokerProtocol) LeaderRecovery() bool { return v >= IBP_3_2_IV0 }

// BrokerZnodeVersion returns the format version that brokers use for their registration znodes.
// Kafka: BrokerInfo.apply.
func (v InterBrokerProtocol) BrokerZnodeVersion() int32 {
	switch {
	case v >= IBP_2_7_IV0:
		return 5
	case v >= IBP_0_10_0_IV1:
		return 4
	}
	return 2
}

// FeatureZnodeVersion returns the format version of the /feature znode.
// Kafka: FeatureZNode.apply.
func (v InterBrokerProtocol) FeatureZnodeVersion() int32 {
	if v >= IBP_3_3_IV0 {
		return 2
	}
	return 1
}

// LeaderAndIsrVersion returns the version of the LeaderAndIsr requests that a controller sends.
// Kafka: AbstractControllerBrokerRequestBatch.sendLeaderAndIsrRequest.
func (v InterBrokerProtocol) LeaderAndIsrVersion() int16 {
	switch {
	case v >= IBP_3_4_IV0:
		return 7
	case v >= IBP_3_2_IV0:
		return 6
	case v >= IBP_2_8_IV1:
		return 5
	case v >= IBP_2_4_IV1:
		return 4
	case v >= IBP_2_4_IV0:
		return 3
	case v >= IBP_2_2_IV0:
		return 2
	case v >= IBP_1_0_IV0:
		return 1
	}
	return 0
}

// UpdateMetadataVersion returns the version of the UpdateMetadata requests that a controller sends.
// Kafka: AbstractControllerBrokerRequestBatch.sendUpdateMetadataRequests.
func (v InterBrokerProtocol) UpdateMetadataVersion() int16 {
	switch {
	case v >= IBP_3_4_IV0:
		return 8
	case v >= IBP_2_8_IV1:
		return 7
	case v >= IBP_2_4_IV1:
		return 6
	case v >= IBP_2_2_IV0:
		return 5
	case v >= IBP_1_0_IV0:
		return 4
	case v >= IBP_0_10_2_IV0:
		return 3
	case v >= IBP_0_10_0_IV1:
		return 2
	case v >= IBP_0_9_0:
		return 1
	}
	return 0
}

// StopReplicaVersion returns the version of the StopReplica requests that a controller sends.
// Kafka: AbstractControllerBrokerRequestBatch.sendStopReplicaRequests.
func (v InterBrokerProtocol) StopReplicaVersion() int16 {
	switch {
	case v >= IBP_3_4_IV0:
		return 4
	case v >= IBP_2_6_IV0:
		return 3
	case v >= IBP_2_4_IV1:
		return 2
	case v >= IBP_2_2_IV0:
		return 1
	}
	return 0
}

// MarshalText implements encoding.TextMarshaler. It returns the version's full name, or empty text
// for the zero value.
func (v InterBrokerProtocol) MarshalText() ([]byte, error) {
	if v == NoIBP {
		return nil, nil
	}
	return []byte(v.String()), nil
}

// UnmarshalText implements encoding.TextUnmarshaler. It decodes empty text as NoIBP and anything
// else with ParseInterBrokerProtocol.
func (v *InterBrokerProtocol) UnmarshalText(encoded []byte) error {
	if len(encoded) == 0 {
		*v = NoIBP
		return nil
	}
	parsed, err := ParseInterBrokerProtocol(string(encoded))
	*v = parsed
	return err
}

// GuessProtocol guesses a cluster's inter-broker protocol from what its controllers have written to
// ZooKeeper. The arguments say whether the cluster has any topics, whether any topic has an ID, and
// whether the /feature znode exists.
func GuessProtocol(topics, withID, features bool) InterBrokerProtocol {
	switch {
	case withID:
		// Topic IDs exist since 2.8, so this could be any version from then on.
		return LatestIBP
	case features && !topics:
		// /feature exists since 2.7, and there is no topic whose missing ID would rule out 2.8.
		return LatestIBP
	case features:
		return IBP_2_7_IV2
	}
	return IBP_2_6_IV0
}
