package v1alpha1

// Diagnosis is the message of a condition in parts.
type Diagnosis struct {
	// Type of the condition.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +required
	Condition string `json:"condition"`

	// What is happening, and why.
	// +kubebuilder:validation:MaxLength=8200
	// +optional
	Cause string `json:"cause,omitempty"`

	// What you can do, the best alternative first.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	// +optional
	Advice []Advice `json:"advice,omitempty"`
}

// Advice is one thing that you can do about a condition.
type Advice struct {
	// Name of the advice in the documentation of conditions.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +required
	Name string `json:"name"`

	// What to check, and what to do.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Text string `json:"text,omitempty"`

	// Shell command that does it. Replace its words in upper case with your values.
	// +kubebuilder:validation:MaxLength=1536
	// +optional
	Command string `json:"command,omitempty"`

	// URL of a guide.
	// +kubebuilder:validation:MaxLength=256
	// +optional
	Link string `json:"link,omitempty"`

	// Whether following the advice deletes data. The text says which.
	// +optional
	DeletesData bool `json:"deletesData,omitempty"`
}
