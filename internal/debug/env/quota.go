package env

import (
	"strconv"

	"kstate/model"
	"kstate/model/znode"
)

const mutationRateKey = "controller_mutation_rate"

// A quotaLevel is one of the levels at which a client quota can be set.
type quotaLevel struct {
	path      string // the config znode that may define the quota
	countedAs string // requests that are counted under the same name share the quota
}

// quotaLevels returns the levels at which a quota can be set for the given user and client ID,
// highest precedence first. Kafka: ClientQuotaManager, DefaultQuotaCallback.quotaLimit.
func quotaLevels(user, client string) []quotaLevel {
	const byDefault = znode.DefaultEntity
	perUser := "user " + user
	perClient := "client " + client
	perUserAndClient := perUser + ", " + perClient

	return []quotaLevel{
		{userClientConfigPath(user, client), perUserAndClient},
		{userClientConfigPath(user, byDefault), perUserAndClient},
		{userConfigPath(user), perUser},
		{userClientConfigPath(byDefault, client), perUserAndClient},
		{userClientConfigPath(byDefault, byDefault), perUserAndClient},
		{userConfigPath(byDefault), perUser},
		{clientConfigPath(client), perClient},
		{clientConfigPath(byDefault), perClient},
	}
}

func userConfigPath(user string) string {
	return znode.ConfigEntityPath(znode.ConfigTypeUsers, user)
}

func clientConfigPath(client string) string {
	return znode.ConfigEntityPath(znode.ConfigTypeClients, client)
}

func userClientConfigPath(user, client string) string {
	return userConfigPath(user + "/clients/" + client)
}

// quota returns a client's controller_mutation_rate and the name under which its requests are
// counted. A rate of 0 means no limit. Configs that can't be read are ignored.
func (o *Live) quota(user, clientID string) (countedAs string, rate float64) {
	levels := quotaLevels(sanitize(user), sanitize(clientID))
	paths := make([]string, len(levels))
	for i := range levels {
		paths[i] = levels[i].path
	}
	znodes, _ := model.ReadZnodes(o.Conn.Do, "get_quotas", paths...)

	// The first level that has a valid rate wins.
	for i, node := range znodes {
		config, err := znode.DecodeConfig(node.Path, node.Data)
		if err != nil {
			continue
		}
		rate, err := strconv.ParseFloat(config[mutationRateKey], 64)
		if err == nil && rate > 0 {
			return levels[i].countedAs, rate
		}
	}
	return "", 0
}

// sanitize escapes name for use in a znode path by percent-encoding every byte other than ASCII
// letters, digits, dots, dashes and underscores. Kafka: Sanitizer.sanitize.
func sanitize(name string) string {
	const hexDigits = "0123456789ABCDEF"

	var escaped []byte
	for _, c := range []byte(name) {
		isLetter := ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z')
		isDigit := '0' <= c && c <= '9'
		if isLetter || isDigit || c == '.' || c == '-' || c == '_' {
			escaped = append(escaped, c)
		} else {
			escaped = append(escaped, '%', hexDigits[c>>4], hexDigits[c&0xf])
		}
	}
	return string(escaped)
}
