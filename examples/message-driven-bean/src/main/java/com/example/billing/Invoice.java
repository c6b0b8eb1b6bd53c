package com.example.billing;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.UUID;

@Entity
public class Invoice {
    @Id
    private String id;

    private String text;

    protected Invoice() {}

    Invoice(String text) {
        this.id = UUID.randomUUID().toString();
        this.text = text;
    }

    public String getText() {
        return text;
    }
}
