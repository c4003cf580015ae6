/** Hone's models as beans of Spring Boot, and as chat models of Spring AI. */
@NullMarked
package dev.hone.spring;

import org.jspecify.annotations.NullMarked;
