package journal

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"kstate/model"
)

// masked replaces a secret. It is valid base64, so it also works for fields with bytes.
const masked = "/masked/"

// plainRoots are the parts of Kafka's tree in which Kafka keeps no secrets. Data outside them
// and /config is masked completely.
var plainRoots = []string{model.BrokersPath, model.AdminPath, model.ControllerPath, model.IsrChangeNotificationPath, model.LogDirEventNotificationPath,
	model.ClusterPath, model.ProducerIDBlockPath, model.FeaturePath, model.ConsumersPath, model.ConfigChangesPath, model.MigrationPath, model.ACLPath}

// maskData returns the data of the znode at path with its secrets masked. In a config, only the
// values of secret settings are replaced. Data at an unrecognized path is masked entirely.
func maskData(path string, data []byte) []byte {
	if len(data) == 0 {
		return data
	}
	isPlain := slices.ContainsFunc(plainRoots, func(root string) bool { return strings.HasPrefix(path, root) })
	if !isPlain && !strings.HasPrefix(path, model.ConfigPath+"/") {
		return []byte(masked)
	}
	config, secret, readable := model.SecretSettings(path, data)
	switch {
	case !readable:
		return []byte(masked)
	case secret == nil:
		return data
	}
	for _, name := range secret {
		config[name] = masked
	}
	return model.EncodeConfig(config)
}

// maskJSON returns the JSON document data with its secrets masked. It returns false if data is not
// valid JSON.
func maskJSON(data []byte) ([]byte, bool) {
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	var v any
	if d.Decode(&v) != nil || d.More() {
		return nil, false
	}
	if !maskValue(v) {
		return data, true // the same bytes as before
	}
	out, err := json.Marshal(v)
	return out, err == nil
}

// maskValue masks the secrets in v, a decoded JSON value, and reports whether it found any. It
// modifies v in place. A secret is recognized by its name, which may be an object key or the name
// in a name/value pair.
func maskValue(v any) bool {
	found := false
	switch v := v.(type) {
	case []any:
		for _, x := range v {
			found = maskValue(x) || found
		}
	case map[string]any:
		for _, name := range []string{"Name", "name", "Key", "key"} {
			if s, ok := v[name].(string); ok && model.IsSecret(s) {
				for _, value := range []string{"Value", "value"} {
					found = maskText(v, value) || found
				}
			}
		}
		for k, x := range v {
			if model.IsSecret(k) {
				found = maskText(v, k) || found
			}
			found = maskValue(x) || found
		}
	}
	return found
}

// maskText masks v[key] if it is a non-empty string and reports whether the value changed.
func maskText(v map[string]any, key string) bool {
	if text, ok := v[key].(string); !ok || text == "" || text == masked {
		return false
	}
	v[key] = masked
	return true
}

// MaskSettings returns a copy of a broker's settings with the secret values masked.
func MaskSettings(settings map[string]string) map[string]string {
	out := make(map[string]string, len(settings))
	for k, v := range settings {
		if model.IsSecretBrokerSetting(k) && v != "" {
			v = masked
		}
		out[k] = v
	}
	return out
}

// encodeMasked returns the JSON encoding of v with its secrets masked, or "null" if v can't be encoded.
func encodeMasked(v any) []byte {
	out, err := json.Marshal(v)
	if err == nil {
		if m, ok := maskJSON(out); ok {
			return m
		}
	}
	return []byte("null")
}
