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

// This file checks the znodes below /config for values that the brokers tolerate, but that the
// migration fails to copy or to write back.

// checkConfig checks the config of a topic, broker, user, client or IP address.
func (c *checker) checkConfig(ref znode.Ref, path string, data []byte, readable bool) {
	switch ref.Entity {
	case znode.ConfigTypeTopics:
		// A topic's config only has to parse, which addUnparsableConfig checks.
	case znode.ConfigTypeBrokers:
		c.checkBrokerConfig(ref.Name, path, data, readable)
	default:
		c.checkQuotas(ref, path, data, readable)
	}
}

// decodeConfig decodes a config znode. It returns no settings if the znode isn't readable.
func decodeConfig(path string, data []byte, readable bool) (map[string]string, error) {
	if !readable {
		return nil, nil
	}
	return znode.DecodeConfig(path, data)
}

// passwordSuffixes identifies the settings that Kafka encrypts in ZooKeeper.
// Kafka: DynamicBrokerConfig.isPasswordConfig.
var passwordSuffixes = []string{
	"ssl.keystore.password", "ssl.key.password", "ssl.truststore.password", "ssl.keystore.key",
	"ssl.keystore.certificate.chain", "ssl.truststore.certificates", "sasl.jaas.config",
}

func isPasswordSetting(name string) bool {
	return slices.ContainsFunc(passwordSuffixes, func(suffix string) bool { return strings.HasSuffix(name, suffix) })
}

func (c *checker) checkBrokerConfig(name, path string, data []byte, readable bool) {
	if id, ok := znode.ParseID(name); ok {
		c.takenIDs[id] = true
	} else if name != znode.DefaultEntity {
		c.add("broker-config-name-invalid", path)
	}

	config, _ := decodeConfig(path, data, readable) // addUnparsableConfig reports the error
	for key := range config {
		if isPasswordSetting(key) {
			c.add("encoded-secret", path)
			break
		}
	}
	if _, ok := config["advertised.listeners"]; ok {
		c.add("dynamic-advertised-listeners", path)
	}
}

// A quotaType is the numeric type of a quota's value. Kafka: QuotaConfigs.
type quotaType int

const (
	notAQuota quotaType = iota
	doubleQuota
	longQuota
	intQuota
)

var (
	userQuotas = map[string]quotaType{
		"producer_byte_rate":       longQuota,
		"consumer_byte_rate":       longQuota,
		"request_percentage":       doubleQuota,
		"controller_mutation_rate": doubleQuota,
	}
	ipQuotas = map[string]quotaType{"connection_creation_rate": intQuota}
)

// checkQuotas checks the config of a user, a client, a user's client or an IP address.
func (c *checker) checkQuotas(ref znode.Ref, path string, data []byte, readable bool) {
	// ref.Name is a single name, or USER/clients/CLIENT.
	segments := strings.Split(ref.Name, "/")
	isUserClient := len(segments) == 3 && segments[1] == znode.ConfigTypeClients
	if len(segments) > 1 && !isUserClient {
		return // a parent znode, or one that Kafka doesn't read
	}

	name := segments[len(segments)-1]
	if hasInvalidEscape(name) {
		c.add("name-not-encoded", path)
	} else if strings.Contains(name, "+") {
		c.add("name-not-encoded", path).atStage(harmless)
	}

	config, err := decodeConfig(path, data, readable)
	if err != nil { // audit doesn't look at quotas, so it hasn't reported this
		c.add("config-value-not-a-string", path).atStage(copyingRest).because(decodeProblem(err))
	}

	quotaTypes := userQuotas
	if ref.Entity == znode.ConfigTypeIPs {
		quotaTypes = ipQuotas
	}
	keysByKind := map[string][]string{}
	for _, key := range slices.Sorted(maps.Keys(config)) {
		isCredential := !isUserClient && (key == "SCRAM-SHA-256" || key == "SCRAM-SHA-512")
		kind := ""
		if !isCredential {
			kind = quotaFault(quotaTypes[key], config[key])
		} else if znode.CheckScramCredential(config[key]) != nil {
			kind = "scram-malformed"
		}
		if kind != "" {
			keysByKind[kind] = append(keysByKind[kind], key)
		}
	}

	for _, kind := range slices.Sorted(maps.Keys(keysByKind)) {
		c.add(kind, path).because(strings.Join(keysByKind[kind], ", "))
	}
}

// quotaFault returns the kind of finding for a faulty quota, or "" if the quota is valid.
func quotaFault(typ quotaType, value string) string {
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
