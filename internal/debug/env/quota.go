package env

import (
	"strconv"

	"kstate/model"
)

const mutationRateKey = "controller_mutation_rate"

// A quotaLevel is one of the levels at which a client quota can be set. It holds the path of the
// znode that may define the quota, and the name under which requests are counted.
type quotaLevel struct{ path, countedAs string }

// quotaLevels returns the levels at which a quota can be set for the given user and client ID,
// highest precedence first. Kafka: ClientQuotaManager, DefaultQuotaCallback.quotaLimit.
func quotaLevels(user, client string) []quotaLevel {
	path := func(kind, name string) string { return model.ConfigEntityPath(kind, name) }
	both, all, byClient := "user "+user+", client "+client, "user "+user, "client "+client
	const users, clients, byDefault = model.ConfigTypeUsers, model.ConfigTypeClients, model.DefaultEntity
	return []quotaLevel{
		{path(users, user+"/clients/"+client), both},
		{path(users, user+"/clients/"+byDefault), both},
		{path(users, user), all},
		{path(users, byDefault+"/clients/"+client), both},
		{path(users, byDefault+"/clients/"+byDefault), both},
		{path(users, byDefault), all},
		{path(clients, client), byClient},
		{path(clients, byDefault), byClient},
	}
}

// quota returns a client's controller_mutation_rate and the name under which its requests are
// counted. A rate of 0 means no limit. Configs that can't be read are ignored.
func (o *Live) quota(user, clientID string) (from string, rate float64) {
	levels := quotaLevels(sanitize(user), sanitize(clientID))
	paths := make([]string, len(levels))
	for i := range levels {
		paths[i] = levels[i].path
	}
	znodes, _ := model.ReadZnodes(o.Conn.Do, "get_quotas", paths...)
	for i, z := range znodes {
		config, err := model.DecodeConfig(z.Path, z.Data)
		if err != nil {
			continue
		}
		if n, err := strconv.ParseFloat(config[mutationRateKey], 64); err == nil && n > 0 {
			return levels[i].countedAs, n
		}
	}
	return "", 0
}

// sanitize escapes name for use in a znode path by percent-encoding every byte other than ASCII
// letters, digits, dots, dashes and underscores. Kafka: Sanitizer.sanitize.
func sanitize(name string) string {
	const hex = "0123456789ABCDEF"
	var out []byte
	for i := range len(name) {
		c := name[i]
		switch {
		case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c >= '0' && c <= '9', c == '.', c == '-', c == '_':
			out = append(out, c)
		default:
			out = append(out, '%', hex[c>>4], hex[c&15])
		}
	}
	return string(out)
}
