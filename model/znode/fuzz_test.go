package znode

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

// fuzzDecoder checks that decode never panics, and that each of its errors is a well-formed
// DecodeError. To fail on some other condition, decode can return any other kind of error.
func fuzzDecoder(f *testing.F, seeds []string, decode func(path string, data []byte) error) {
	commonSeeds := []string{"", "null", "{}", "[]", "x", `{"version":1,`, "\xff\xfe{\x00}\x00", "\x00\x00lost"}
	for _, seed := range slices.Concat(seeds, commonSeeds) {
		f.Add([]byte(seed))
	}

	f.Fuzz(func(t *testing.T, data []byte) {
		const path = "/chroot/some/znode"
		checkDecodeError(t, path, data, decode(path, data))
		checkDecodeError(t, path, nil, decode(path, nil)) // a znode's data can be null
	})
}

var decodeCategories = []DecodeCategory{
	MissingField, UnknownField, WrongType, NotObject, NotJSON,
	UnsupportedVersion, InvalidValue, NotANumber, OutOfRange, NullPayload,
}

// checkDecodeError checks that err is nil, or a short DecodeError with the path and a known category.
func checkDecodeError(t *testing.T, path string, data []byte, err error) {
	t.Helper()
	if err == nil {
		return
	}

	decodeErr, ok := errors.AsType[*DecodeError](err)
	if !ok {
		t.Fatalf("%q: got error %v, want a DecodeError", data, err)
	}
	if decodeErr.Path != path || !strings.Contains(err.Error(), path) {
		t.Fatalf("%q: got error %q with path %q, want both to name %s", data, err, decodeErr.Path, path)
	}
	if !slices.Contains(decodeCategories, decodeErr.Category) {
		t.Fatalf("%q: got category %q, want one of decodeCategories", data, decodeErr.Category)
	}
	if size := len(err.Error()); size > 1600 {
		t.Fatalf("%q: the error has %d bytes, want at most 1600", data, size)
	}
}

// If the whole registration can be decoded, DecodeController must find the same broker.
func FuzzDecodeController(f *testing.F) {
	seeds := []string{`{"version":2,"brokerid":1,"timestamp":"1","kraftControllerEpoch":-1}`}
	fuzzDecoder(f, seeds, func(path string, data []byte) error {
		broker, present, err := DecodeController(path, data)
		registration, registrationErr := DecodeControllerRegistration(path, data)

		foundSameBroker := err == nil && present && broker == registration.Broker
		if registrationErr == nil && !foundSameBroker {
			return errors.New("DecodeController and DecodeControllerRegistration disagree")
		}
		return err
	})
}

func FuzzDecodeControllerEpoch(f *testing.F) {
	seeds := []string{"12", "-1", "+7", "٣"}
	fuzzDecoder(f, seeds, func(path string, data []byte) error {
		_, err := DecodeControllerEpoch(path, data)
		return err
	})
}

func FuzzDecodeBroker(f *testing.F) {
	seeds := []string{
		`{"version":5,"host":null,"port":-1,"endpoints":["IN://h:1","OUT://[::1]:2"],"jmx_port":-1,"timestamp":"1","features":{"f":{"min_version":1,"max_version":2}},"listener_security_protocol_map":{"IN":"SASL_SSL","OUT":"SSL"}}`,
		`{"version":1,"host":"h","port":1,"jmx_port":-1,"timestamp":"1"}`,
	}
	fuzzDecoder(f, seeds, func(path string, data []byte) error {
		_, err := DecodeBroker(path, data)
		return err
	})
}

// DecodeTopic has a fast path for Kafka's own formatting. It must agree with the general decoder.
func FuzzDecodeTopic(f *testing.F) {
	seeds := []string{
		`{"partitions":{"0":[4,5],"1":[1,2]},"topic_id":"rtBgFbOnTTKPZhpq2GdxWg","adding_replicas":{"0":[4]},"removing_replicas":{"1":[2]},"version":3}`,
	}
	fuzzDecoder(f, seeds, func(path string, data []byte) error {
		fast, present, err := DecodeTopic(path, data)
		slow, slowPresent, slowErr := decodeTopicSlow(path, data)

		sameOutcome := present == slowPresent && (err == nil) == (slowErr == nil)
		sameValue := string(EncodeTopic(fast)) == string(EncodeTopic(slow))
		if !sameOutcome || !sameValue {
			return errors.New("DecodeTopic and decodeTopicSlow disagree")
		}
		return err
	})
}

// DecodePartitionState has a fast path too.
func FuzzDecodePartitionState(f *testing.F) {
	seeds := []string{`{"controller_epoch":10,"leader":1,"version":1,"leader_recovery_state":1,"leader_epoch":6,"isr":[1,2]}`}
	fuzzDecoder(f, seeds, func(path string, data []byte) error {
		fast, present, err := DecodePartitionState(path, data)
		slow, slowPresent, slowErr := decodePartitionStateSlow(path, data)

		sameOutcome := present == slowPresent && (err == nil) == (slowErr == nil)
		sameValue := fast.Equal(slow.LeaderAndIsr) && fast.ControllerEpoch == slow.ControllerEpoch
		if !sameOutcome || !sameValue {
			return errors.New("DecodePartitionState and decodePartitionStateSlow disagree")
		}
		return err
	})
}

// ISR change notifications and election requests have the same format.
func FuzzDecodePartitionLists(f *testing.F) {
	seeds := []string{`{"version":1,"partitions":[{"topic":"a","partition":0}]}`}
	fuzzDecoder(f, seeds, func(path string, data []byte) error {
		_, isrErr := DecodeIsrChange(path, data)
		_, electionErr := DecodePreferredReplicaElection(path, data)

		if (isrErr == nil) != (electionErr == nil) {
			return errors.New("DecodeIsrChange and DecodePreferredReplicaElection disagree")
		}
		return electionErr
	})
}

func FuzzDecodeLogDirEvent(f *testing.F) {
	seeds := []string{`{"version":1,"broker":3,"event":1}`}
	fuzzDecoder(f, seeds, func(path string, data []byte) error {
		_, _, err := DecodeLogDirEvent(path, data)
		return err
	})
}

func FuzzDecodeReassignPartitions(f *testing.F) {
	seeds := []string{`{"version":1,"partitions":[{"topic":"foo","partition":"0","replicas":[1,null]}]}`}
	fuzzDecoder(f, seeds, func(path string, data []byte) error {
		_, err := DecodeReassignPartitions(path, data)
		return err
	})
}

func FuzzDecodeConfig(f *testing.F) {
	seeds := []string{`{"version":1,"config":{"a":"b"}}`}
	fuzzDecoder(f, seeds, func(path string, data []byte) error {
		_, err := DecodeConfig(path, data)
		return err
	})
}

func FuzzDecodeConfigChange(f *testing.F) {
	seeds := []string{`{"version":1,"entity_type":"topics","entity_name":"t"}`, `{"version":2,"entity_path":"topics/t"}`}
	fuzzDecoder(f, seeds, func(path string, data []byte) error {
		_, _, err := DecodeConfigChange(path, data)
		return err
	})
}

func FuzzDecodeClusterZnodes(f *testing.F) {
	seeds := []string{
		`{"version":"1","id":"abc"}`,
		`{"version":1,"broker":3,"block_start":"1000","block_end":"1999"}`,
		`{"features":{"f":{"max_version_level":2,"min_version_level":1}},"version":1,"status":1}`,
		`{"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":4,"kraft_metadata_offset":12345678901,"kraft_metadata_epoch":2}`,
	}
	fuzzDecoder(f, seeds, func(path string, data []byte) error {
		_, idErr := DecodeClusterID(path, data)
		_, blockErr := DecodeProducerIDBlock(path, data)
		_, featureErr := DecodeFeatures(path, data)
		_, migrationErr := DecodeMigration(path, data)

		// Only one error can be returned for checking, so prefer one of the wrong type.
		for _, err := range []error{idErr, blockErr, featureErr} {
			if _, isDecodeErr := errors.AsType[*DecodeError](err); err != nil && !isDecodeErr {
				return err
			}
		}
		return migrationErr
	})
}

// Parsing a path and adding a chroot to it must both be reversible.
func FuzzParsePath(f *testing.F) {
	seeds := []string{
		"", "/", "//",
		"/brokers/topics/t/partitions/0/state",
		"/config/users/u/clients/c",
		"/isr_change_notification/isr_change_0000000001",
		"/brokers/ids/-1",
	}
	for _, seed := range seeds {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, path string) {
		ref := ParsePath(path)
		if got, ok := buildPath(ref); ok && got != path {
			t.Fatalf("ParsePath(%q) = %+v, which builds the path %q", path, ref, got)
		}

		joined := JoinChroot("/a/b", path)
		got, ok := StripChroot("/a/b", joined)
		if strings.HasPrefix(path, "/") && (!ok || got != path) {
			t.Fatalf("stripping the chroot from %q: got %q, %t; want %q, true", joined, got, ok, path)
		}
	})
}
