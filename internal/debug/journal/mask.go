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

// maskData masks the secrets in a znode's data. The names of secret settings stay, only
// their values go.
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

// maskJSON masks the secrets in a JSON document. It returns false if the data is not JSON.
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

// maskValue masks the values of fields with a secret name. It also handles lists of names
// and values. It reports whether it has masked anything.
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

// maskText masks a field if it is a string.
func maskText(v map[string]any, key string) bool {
	if text, ok := v[key].(string); !ok || text == "" || text == masked {
		return false
	}
	v[key] = masked
	return true
}

// MaskSettings returns a copy of a broker's settings in which secret values are masked.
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

// encodeMasked encodes v as JSON and masks its secrets.
func encodeMasked(v any) []byte {
	out, err := json.Marshal(v)
	if err == nil {
		if m, ok := maskJSON(out); ok {
			return m
		}
	}
	return []byte("null")
}
