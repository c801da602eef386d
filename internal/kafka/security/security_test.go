package security

// given are settings without a file.
func given(values map[string]string) Settings { return Settings{Values: values} }
