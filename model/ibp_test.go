package model

import (
	"fmt"
	"strings"
	"testing"
)

func TestParseInterBrokerProtocol(t *testing.T) {
	tests := map[string]InterBrokerProtocol{
		// Exact versions.
		"3.9-IV0":    IBP_3_9_IV0,
		"2.8-IV0":    IBP_2_8_IV0,
		"2.8-IV1":    IBP_2_8_IV1,
		"0.11.0-IV2": IBP_0_11_0_IV2,
		"0.8.0":      IBP_0_8_0,

		// A release stands for its last version.
		"0.10.1": IBP_0_10_1_IV2,
		"0.11.0": IBP_0_11_0_IV2,
		"1.1":    IBP_1_1_IV0,
		"2.8":    IBP_2_8_IV1,
		"3.3":    IBP_3_3_IV3,
		"3.7":    IBP_3_7_IV4,
		"3.9":    IBP_3_9_IV0,
		"4.0":    IBP_4_0_IV0,

		// A patch number is ignored.
		"0.8.2.2":   IBP_0_8_2,
		"0.9.0.1":   IBP_0_9_0,
		"0.10.2.1":  IBP_0_10_2_IV0,
		"0.11.0.3":  IBP_0_11_0_IV2,
		"1.0.1":     IBP_1_0_IV0,
		"3.9.1":     IBP_3_9_IV0,
		"3.9-IV0.7": IBP_3_9_IV0,
	}
	for text, want := range tests {
		if got, err := ParseInterBrokerProtocol(text); err != nil || got != want {
			t.Errorf("ParseInterBrokerProtocol(%q) = %v, %v; want %v", text, got, err, want)
		}
	}
}

func TestParseInterBrokerProtocolRejectsUnknownVersions(t *testing.T) {
	invalid := []string{"", "3", "0.8", "0.11", "3.9-IV1", "3.9.", "3..", " 3.9", "3.10", "0.8.0-IV0", "9.9", "unset"}
	for _, text := range invalid {
		got, err := ParseInterBrokerProtocol(text)
		if got != NoIBP {
			t.Errorf("ParseInterBrokerProtocol(%q) = %v, want NoIBP", text, got)
		}
		checkErrorContains(t, text, err, "3.9-IV0") // the error names a valid version
	}
}

// allProtocolVersions returns the inter-broker protocol versions, oldest first.
func allProtocolVersions() (versions []InterBrokerProtocol) {
	for i := 1; i < len(ibpNames); i++ { // the zero value isn't a version
		versions = append(versions, InterBrokerProtocol(i))
	}
	return versions
}

func TestInterBrokerProtocolsAreListedInOrder(t *testing.T) {
	all := allProtocolVersions()
	checkEqual(t, "number of versions", len(all), 56)
	checkEqual(t, "first version", all[0], IBP_0_8_0)
	checkEqual(t, "last version", all[len(all)-1], IBP_4_0_IV0)
	checkEqual(t, "LatestIBP", LatestIBP, IBP_3_9_IV0)

	for i := 1; i < len(all); i++ {
		if !all[i].AtLeast(all[i-1]) {
			t.Errorf("%v.AtLeast(%v) = false, want true", all[i], all[i-1])
		}
	}
}

func TestInterBrokerProtocolNames(t *testing.T) {
	wantNames := map[InterBrokerProtocol]string{
		IBP_0_10_0_IV1:           "0.10.0-IV1",
		IBP_2_2_IV0:              "2.2-IV0",
		IBP_2_4_IV1:              "2.4-IV1",
		IBP_2_7_IV2:              "2.7-IV2",
		IBP_3_2_IV0:              "3.2-IV0",
		IBP_3_4_IV0:              "3.4-IV0",
		IBP_3_7_IV4:              "3.7-IV4",
		NoIBP:                    "unset",
		InterBrokerProtocol(200): "unset",
	}
	for version, want := range wantNames {
		if got := version.String(); got != want {
			t.Errorf("InterBrokerProtocol(%d).String() = %q, want %q", version, got, want)
		}
	}

	for _, version := range allProtocolVersions() {
		if got, err := ParseInterBrokerProtocol(version.String()); err != nil || got != version {
			t.Errorf("parsing the name of %v: got %v, %v; want the same version", version, got, err)
		}
	}
}

// The protocol version determines the versions of requests and znodes, and which features are enabled.
func TestInterBrokerProtocolCapabilities(t *testing.T) {
	type ibp = InterBrokerProtocol
	tests := []struct{ name, got, want string }{
		{
			name: "LeaderAndIsr",
			got:  changesOf(ibp.LeaderAndIsrVersion),
			want: "0.8.0:0 1.0-IV0:1 2.2-IV0:2 2.4-IV0:3 2.4-IV1:4 2.8-IV1:5 3.2-IV0:6 3.4-IV0:7",
		},
		{
			name: "UpdateMetadata",
			got:  changesOf(ibp.UpdateMetadataVersion),
			want: "0.8.0:0 0.9.0:1 0.10.0-IV1:2 0.10.2-IV0:3 1.0-IV0:4 2.2-IV0:5 2.4-IV1:6 2.8-IV1:7 3.4-IV0:8",
		},
		{name: "StopReplica", got: changesOf(ibp.StopReplicaVersion), want: "0.8.0:0 2.2-IV0:1 2.4-IV1:2 2.6-IV0:3 3.4-IV0:4"},
		{name: "broker znode", got: changesOf(ibp.BrokerZnodeVersion), want: "0.8.0:2 0.10.0-IV1:4 2.7-IV0:5"},
		{name: "feature znode", got: changesOf(ibp.FeatureZnodeVersion), want: "0.8.0:1 3.3-IV0:2"},
		{name: "feature versioning", got: changesOf(ibp.FeatureVersioning), want: "0.8.0:false 2.7-IV0:true"},
		{name: "AlterPartition", got: changesOf(ibp.AlterPartition), want: "0.8.0:false 2.7-IV2:true"},
		{name: "topic IDs", got: changesOf(ibp.TopicIDs), want: "0.8.0:false 2.8-IV0:true"},
		{name: "leader recovery", got: changesOf(ibp.LeaderRecovery), want: "0.8.0:false 3.2-IV0:true"},
	}
	for _, tt := range tests {
		checkEqual(t, tt.name, tt.got, tt.want)
	}
}

// changesOf lists "version:value" for the oldest protocol version, and for each later one at which
// the method's result changes.
func changesOf[T comparable](method func(InterBrokerProtocol) T) string {
	var changes []string
	all := allProtocolVersions()
	for i, version := range all {
		if i == 0 || method(version) != method(all[i-1]) {
			changes = append(changes, fmt.Sprintf("%v:%v", version, method(version)))
		}
	}
	return strings.Join(changes, " ")
}
