package migrate

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/java"
	"kstate/model/znode"
)

// This file checks the config znodes of users, clients and IP addresses, which hold quotas and SCRAM
// credentials. A migration copies them to KRaft and then writes them back to ZooKeeper. Both steps
// fail on some names and values that the brokers tolerate.

// A quotaType is the numeric type of a quota's value. Kafka: QuotaConfigs.
type quotaType int

const (
	notAQuota quotaType = iota // the key is unknown
	doubleQuota
	longQuota
	intQuota
)

// The quotas that Kafka knows, by their keys.
var (
	userAndClientQuotas = map[string]quotaType{
		"producer_byte_rate":       longQuota,
		"consumer_byte_rate":       longQuota,
		"request_percentage":       doubleQuota,
		"controller_mutation_rate": doubleQuota,
	}
	ipQuotas = map[string]quotaType{"connection_creation_rate": intQuota}
)

// checkQuotaZnode checks the config of a user, a client, a user's client or an IP address. If the
// znode isn't readable, only its name is checked.
func (c *checker) checkQuotaZnode(ref znode.Ref, path string, data []byte, readable bool) {
	// ref.Name is a single name, or USER/clients/CLIENT.
	segments := strings.Split(ref.Name, "/")
	isUserClient := len(segments) == 3 && segments[1] == znode.ConfigTypeClients
	if len(segments) > 1 && !isUserClient {
		return // a parent znode, or one that Kafka doesn't read
	}
	c.checkURLEncoding(path, segments[len(segments)-1])

	settings, err := decodeConfig(path, data, readable)
	if err != nil { // "kstate audit" doesn't look at quotas, so addAuditFindings hasn't reported this
		c.add("config-value-not-a-string", path).atStage(copyingRest).because(decodeProblem(err))
	}

	quotaTypes := userAndClientQuotas
	if ref.Entity == znode.ConfigTypeIPs {
		quotaTypes = ipQuotas
	}

	// Each kind of fault gets one finding, which lists the faulty keys.
	keysByKind := map[string][]string{}
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		var kind string
		if isSCRAMKey(key) && !isUserClient {
			kind = scramFault(settings[key])
		} else {
			kind = quotaFault(quotaTypes[key], settings[key])
		}
		if kind != "" {
			keysByKind[kind] = append(keysByKind[kind], key)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(keysByKind)) {
		c.add(kind, path).because(strings.Join(keysByKind[kind], ", "))
	}
}

// checkURLEncoding checks the name of a znode, which Kafka decodes like part of a URL.
func (c *checker) checkURLEncoding(path, name string) {
	switch {
	case hasInvalidEscape(name):
		c.add("name-not-encoded", path)
	case strings.Contains(name, "+"):
		// The + becomes a space. That changes the name, but doesn't stop the migration.
		c.add("name-not-encoded", path).atStage(harmless)
	}
}

// hasInvalidEscape reports whether name has a % that isn't followed by two hexadecimal digits.
func hasInvalidEscape(name string) bool {
	for {
		_, after, ok := strings.Cut(name, "%")
		if !ok {
			return false
		}
		if len(after) < 2 {
			return true
		}
		if _, err := strconv.ParseUint(after[:2], 16, 8); err != nil {
			return true
		}
		name = after[2:]
	}
}

func isSCRAMKey(key string) bool { return key == "SCRAM-SHA-256" || key == "SCRAM-SHA-512" }

// scramFault returns the kind of finding for a faulty SCRAM credential, or "" if it is valid.
func scramFault(credential string) (kind string) {
	if znode.CheckScramCredential(credential) != nil {
		return "scram-malformed"
	}
	return ""
}

// quotaFault returns the kind of finding for a faulty quota, or "" if it is valid.
func quotaFault(typ quotaType, value string) (kind string) {
	n, ok := java.ParseDouble(value)
	switch {
	case !ok:
		return "quota-not-a-number"
	case typ == notAQuota:
		return "unknown-quota-key"
	case !canWriteBack(n, typ):
		return "quota-refused"
	}
	return ""
}

// canWriteBack reports whether Kafka can write a quota back to ZooKeeper, which for an integer type
// means without loss. Kafka: ZkConfigMigrationClient.writeClientQuotas.
func canWriteBack(n float64, typ quotaType) bool {
	if typ == doubleQuota || math.IsNaN(n) {
		return true
	}
	limit := float64(math.MaxInt64)
	if typ == intQuota {
		limit = math.MaxInt32
	}

	// Kafka adds epsilon to allow for rounding errors, and then cuts off the fraction. That turns -5
	// into -4, so it rejects even whole negative numbers.
	const epsilon = 1e-6
	whole := math.Trunc(n + epsilon)
	clamped := max(-limit, min(limit, whole))
	return math.Abs(clamped-n) <= epsilon
}
