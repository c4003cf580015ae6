plugins {
    application
}

repositories {
    mavenLocal {
        content { includeGroup("dev.hone") } // of other libraries, Maven has the natives of this machine only
    }
    mavenCentral()
}

dependencies {
    implementation("dev.hone:hone:${property("honeVersion")}")
}

application {
    mainClass = "Train"
    applicationDefaultJvmArgs = listOf("--add-modules=jdk.incubator.vector", "--enable-native-access=ALL-UNNAMED")
}
